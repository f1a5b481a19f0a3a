package io.concordcache.spring.migration;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application with a cached method and a cached entity, and no cache configuration. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
class Shop {
    static final String USERS = "usersByLogin";

    /** Cached by Hibernate. */
    @Entity
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "products")
    static class Product {
        @Id
        long id = 1;

        String name = "tea";
    }

    /** Cached by Spring. */
    static class Users {
        private final AtomicInteger calls = new AtomicInteger();

        @Cacheable(USERS)
        public String find(String login) {
            return login + calls.incrementAndGet();
        }
    }

    @Bean
    Users users() {
        return new Users();
    }

    static SpringApplicationBuilder with(Class<?>... configurations) {
        return new SpringApplicationBuilder(Shop.class)
                .sources(configurations)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "spring.jpa.hibernate.ddl-auto=update",
                        "spring.jpa.properties.hibernate.generate_statistics=true");
    }

    private static SessionFactoryImplementor sessionFactory(ApplicationContext context) {
        return context.getBean(EntityManagerFactory.class).unwrap(SessionFactoryImplementor.class);
    }

    /** The simple class name. */
    static String regionFactory(ApplicationContext context) {
        RegionFactory factory = sessionFactory(context).getServiceRegistry().requireService(RegionFactory.class);
        return factory.getClass().getSimpleName();
    }

    static boolean cachesMethods(ApplicationContext context) {
        Users users = context.getBean(Users.class);
        return users.find("ada").equals(users.find("ada"));
    }

    static boolean cachesEntities(ApplicationContext context) {
        SessionFactoryImplementor factory = sessionFactory(context);
        factory.inTransaction(session -> session.merge(new Product()));
        for (int i = 0; i < 2; i++) {
            try (EntityManager manager = factory.createEntityManager()) {
                manager.find(Product.class, 1L);
            }
        }
        return factory.getStatistics().getSecondLevelCacheHitCount() > 0;
    }
}
