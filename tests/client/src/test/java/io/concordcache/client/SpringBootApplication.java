package io.concordcache.client;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;

/** Calls a cached method twice. */
@EnableAutoConfiguration
@EnableCaching
public class SpringBootApplication {
    private int calls;

    @Cacheable("prices")
    public int price(String item) {
        return ++calls;
    }

    public static void main(String[] arguments) {
        try (var context = SpringApplication.run(SpringBootApplication.class)) {
            SpringBootApplication bean = context.getBean(SpringBootApplication.class);
            System.out.println("prices " + bean.price("tea") + " " + bean.price("tea"));
        }
    }
}
