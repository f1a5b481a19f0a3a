package io.concordcache.spring;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** Reads and changes the only customer of a persistence unit, with a new entity manager for each call. */
record Customers(EntityManagerFactory factory) {
    /** For tests that count hits on a cluster, where a busy machine would turn them into misses. */
    static final String NO_READ_TIMEOUT = "spring.jpa.properties.hibernate.cache.concord.read-timeout=off";

    @Entity(name = "Customer")
    @Cacheable
    static class Customer {
        @Id
        long id;

        String name;
        int visits;
    }

    /** An application that maps only {@link Customer}, with the second-level cache on the starter's store. */
    static ApplicationContextRunner application() {
        return withoutCache().withPropertyValues("concord.hibernate.enabled=true");
    }

    /** The same application, without any setting of a cache. */
    static ApplicationContextRunner withoutCache() {
        return Boot.with("DataSourceAutoConfiguration", "HibernateJpaAutoConfiguration")
                .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Customer.class.getName()))
                .withPropertyValues(
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.jpa.properties.hibernate.generate_statistics=true");
    }

    /** Creates the table, with one customer of this name. */
    static void populate(DataSource database, String name) {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table customer (id bigint primary key, name varchar(255), visits int)");
        jdbc.update("insert into customer values (1, ?, 0)", name);
    }

    /** Finds the customer outside a transaction. */
    String name() {
        try (EntityManager manager = factory.createEntityManager()) {
            return manager.find(Customer.class, 1L).name;
        }
    }

    void update(Consumer<Customer> change) {
        try (EntityManager manager = factory.createEntityManager()) {
            manager.getTransaction().begin();
            change.accept(manager.find(Customer.class, 1L));
            manager.getTransaction().commit();
        }
    }

    Statistics statistics() {
        return factory.unwrap(SessionFactory.class).getStatistics();
    }
}
