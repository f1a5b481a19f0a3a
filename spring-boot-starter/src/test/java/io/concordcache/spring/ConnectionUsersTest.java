package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.transaction.TransactionSync;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Spring's requests for a connection are recognized without the stack. The application's must never be taken for them. */
@Tag("each-version")
class ConnectionUsersTest {
    private static boolean isExposed(Session session) {
        return TransactionSync.of((SharedSessionContractImplementor) session)
                .connection()
                .isExposed();
    }

    @Test
    void onlyTheApplicationExposesTheConnection() {
        Customers.application().run(context -> {
            Customers.populate(context.getBean(DataSource.class), "Ada");
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            TransactionTemplate readOnly = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            readOnly.setReadOnly(true);
            List<Consumer<Session>> operations = List.of(
                    session -> {},
                    session -> Hibernate.initialize(session.getReference(Customers.Customer.class, 1L)),
                    session -> session.createSelectionQuery("from Customer", Object.class)
                            .scroll()
                            .close(),
                    session -> session.find(Customers.Customer.class, 1L),
                    session -> session.createSelectionQuery("from Customer", Object.class)
                            .list(),
                    session -> session.sessionWithOptions()
                            .connection()
                            .openSession()
                            .close(),
                    session -> readOnly.executeWithoutResult(status -> {
                        session.createSelectionQuery("from Customer", Object.class)
                                .list();
                        assertThat(isExposed(session)).isFalse();
                        jdbc.execute("select 1");
                        assertThat(isExposed(session)).isTrue();
                    }));
            // The first round learns Spring's calls from the stack.
            for (int round = 0; round < 2; round++) {
                for (Consumer<Session> first : operations) {
                    for (Consumer<Session> second : operations) {
                        inView(factory, first.andThen(second).andThen(ConnectionUsersTest::assertWorkExposes));
                    }
                }
            }
            inView(factory, session -> {
                ((SessionImplementor) session).afterOperation(false); // of an operation that has failed at once
                session.doWork(Connection::getAutoCommit);
                assertThat(isExposed(session)).isTrue();
            });
            inView(
                    factory,
                    session -> readOnly.executeWithoutResult(status ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCommit() {
                                    assertThat(((SharedSessionContractImplementor) session)
                                                    .getJdbcCoordinator()
                                                    .getLogicalConnection()
                                                    .isPhysicallyConnected())
                                            .isTrue();
                                    assertWorkExposes(session);
                                }
                            })));
        });
    }

    private static void assertWorkExposes(Session session) {
        assertThat(isExposed(session)).isFalse();
        session.doWork(connection -> assertThat(isExposed(session)).isTrue());
    }

    /** Binds a session to the thread, as open-in-view does. */
    private static void inView(EntityManagerFactory factory, Consumer<Session> request) {
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            request.accept(entities.unwrap(SessionImplementor.class));
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }
}
