package io.concordcache.faults.transactions;

import java.io.IOException;
import java.util.Collection;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** A Spring Boot application whose cache manager, JPA, transactions and advice order are auto-configured. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
@Import(SpringShop.class)
class SpringMain {
    public static void main(String[] arguments) throws IOException {
        Execution.serve(
                SpringApplication.run(SpringMain.class, "--concord.servers=" + System.getProperty("shop.servers"))
                        .getBean(Shop.class));
    }

    @Bean
    DataSource dataSource() {
        return new PausingDataSource();
    }

    @Bean
    CacheResolver suffixResolver(CacheManager manager) {
        return new SimpleCacheResolver(manager) {
            @Override
            protected Collection<String> getCacheNames(CacheOperationInvocationContext<?> context) {
                return super.getCacheNames(context).stream()
                        .map(Execution.current()::cacheName)
                        .toList();
            }
        };
    }
}
