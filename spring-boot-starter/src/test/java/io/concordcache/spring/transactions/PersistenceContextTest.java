package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spring.Boot;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A persistence context can outlive its transaction, as with open-in-view, and then returns its old entities. */
@Tag("slow")
class PersistenceContextTest {
    @Entity(name = "Price")
    static class Price {
        @Id
        long id;

        int cents;
    }

    @Test
    void anOldEntityIsNotCached() {
        try (SessionFactory factory = new org.hibernate.cfg.Configuration()
                .addAnnotatedClass(Price.class)
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID())
                .setProperty("hibernate.hbm2ddl.auto", "create")
                .buildSessionFactory()) {
            factory.inTransaction(session -> session.persist(new Price()));
            Boot.with("TransactionAutoConfiguration")
                    .withUserConfiguration(SpringRulesContract.Defaults.class, SpringMethods.class)
                    .withBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory))
                    .run(context -> {
                        SpringMethods methods = context.getBean(SpringMethods.class);
                        assertIsNotCached(factory, methods, methods::get);
                        assertIsNotCached(factory, methods, methods::getOnce);
                        assertIsNotCached(factory, methods, methods::transactionalGet);
                    });
        }
    }

    private static void assertIsNotCached(
            EntityManagerFactory factory, SpringMethods methods, BiConsumer<String, Supplier<Object>> load) {
        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(factory);
        Supplier<Object> query = () -> shared.find(Price.class, 0L).cents;
        String key = UUID.randomUUID().toString();
        try (EntityManager ofRequest = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(ofRequest));
            methods.readOnly(() -> shared.find(Price.class, 0L));
            CompletableFuture.runAsync(
                            () -> methods.transactionalEvict(key, () -> shared.find(Price.class, 0L).cents++),
                            task -> new Thread(task).start())
                    .join();
            load.accept(key, query);
            load.accept(key + " unchanged", () -> "cached");
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }

        assertThat(methods.get(key, query)).isEqualTo(query.get());
        assertThat(methods.get(key + " unchanged", query)).isEqualTo("cached");
    }
}
