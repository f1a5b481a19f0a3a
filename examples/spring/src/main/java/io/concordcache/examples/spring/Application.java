package io.concordcache.examples.spring;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;

/** Demonstrates the caches and exits. With {@code --serve}, it keeps serving HTTP requests. */
@SpringBootApplication
@EnableCaching
public class Application {
    /** Runs {@link Tour}. */
    public static void main(String[] args) {
        ConfigurableApplicationContext application = SpringApplication.run(Application.class, args);
        if (application.getBean(ApplicationArguments.class).containsOption("serve")) {
            String port = application.getEnvironment().getProperty("local.server.port");
            System.out.println("serving http://127.0.0.1:" + port + "/quotes/tea and /countries/fr");
        } else {
            application.close();
        }
    }
}
