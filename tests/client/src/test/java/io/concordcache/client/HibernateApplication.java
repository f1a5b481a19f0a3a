package io.concordcache.client;

import static org.awaitility.Awaitility.await;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Reads a row until the second-level cache serves it. */
public final class HibernateApplication {
    @Entity(name = "Book")
    @Cacheable
    static class Book {
        @Id
        long id = 1;

        String title = "Emma";
    }

    public static void main(String[] arguments) {
        try (SessionFactory factory = new Configuration()
                .addAnnotatedClass(Book.class)
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:books")
                .setProperty("hibernate.hbm2ddl.auto", "create")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.cache.region.factory_class", "concord")
                .buildSessionFactory()) {
            factory.inTransaction(session -> session.persist(new Book()));
            String title = await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> factory.fromTransaction(session -> session.find(Book.class, 1L).title),
                            found -> factory.getStatistics().getSecondLevelCacheHitCount() > 0);
            System.out.println("cached " + title);
        }
    }
}
