package io.concordcache.spring;

import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A service with Spring's cache annotation, which counts its calls. */
public class Quotes {
    /** A minimal application. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {
        @Bean
        Quotes quotes() {
            return new Quotes();
        }
    }

    /** Any type of an application. */
    public record Quote(String item, BigDecimal price) {}

    private final AtomicInteger asked = new AtomicInteger();

    @Cacheable("quotes")
    public Quote quote(String item) {
        asked.incrementAndGet();
        return new Quote(item, new BigDecimal(item.length()));
    }

    public int asked() {
        return asked.get();
    }
}
