package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.stress.Database;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Map;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresqlIsolationTest extends ServerIsolationContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    /** The other transaction changes the same account, which would lose its update, or the other, which would be a write skew. */
    @ParameterizedTest
    @CsvSource({"respect, 1", "respect, 2", "ignore, 1"})
    void aSerializableConflictIsReportedUnlessTheLevelIsIgnored(String handling, long changedByOther) {
        openWarm(Map.of(LEVEL, Connection.TRANSACTION_SERIALIZABLE, HANDLING, handling));
        Throwable failure = catchThrowable(() -> node.inTransaction(session -> {
            withdrawAll(session, 1);
            other.inTransaction(second -> withdrawAll(second, changedByOther));
        }));

        if (handling.equals("ignore")) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).rootCause().hasFieldOrPropertyWithValue("SQLState", "40001");
        }
    }

    private static void withdrawAll(Session session, long from) {
        session.find(Account.class, from).balance -= balance(session, 1) + balance(session, 2);
    }

    /** Hibernate does not mark the transaction for rollback after a timeout, or after an error that the application catches. */
    @Test
    void anAbortedTransactionIsNotCached() {
        openWarm(Map.of());
        node.inTransaction(session -> {
            session.find(Note.class, 1L).text = "undone";
            session.flush();
            assertThatThrownBy(() -> jdbc(session, "select 1 / 0")).hasMessageContaining("zero");
        });
        assertThat(text(other)).isEqualTo("old");

        node.inTransaction(session -> {
            session.find(Note.class, 1L).text = "undone";
            session.flush();
            Connection unobserved = ConnectionObserver.connectionOf((SharedSessionContractImplementor) session);
            assertThatThrownBy(() -> unobserved.createStatement().execute("select 1 / 0"))
                    .hasMessageContaining("zero");
        });
        assertThat(text(other)).isEqualTo("old");
    }

    @Test
    void aSessionThatClosesBeforeItsJtaCommitCachesItsWrites() throws Exception {
        TransactionManager manager = Jta.manager();
        String database = createDatabase();
        open(
                database,
                Map.of(
                        "hibernate.transaction.coordinator_class",
                        "jta",
                        "hibernate.transaction.jta.platform",
                        "JBossTS",
                        "hibernate.connection.provider_class",
                        new Jta.Connections(database)));
        manager.begin();
        node.inSession(session -> {
            session.find(Note.class, 1L).text = "new";
            session.flush();
        });
        manager.commit();

        assertThat(other.getCache().contains(Note.class, 1L)).isTrue();
    }

    @Test
    void aTenantThatJdbcSelectsGetsNoOtherTenantsHit() {
        String database = createDatabase();
        open(database, Map.of());
        warm(node);
        assertThat(selects(session -> session.find(Note.class, 1L))).isZero();
        DatabaseServer.execute(
                database,
                "create schema tenant",
                "create table tenant.Note as select 1::bigint id, 0 as version, 'own' as text");

        node.inTransaction(session -> {
            jdbc(session, "set local search_path = tenant");
            assertThat(session.find(Note.class, 1L).text).isEqualTo("own");
        });
        assertThat(text(node)).isEqualTo("old");
    }

    @Test
    void aReferenceThatTheReplicaLacksIsLoadedFromThePrimary() throws Exception {
        openWarm(Map.of());
        try (var replica = ((PostgresqlServer) server).startReplica()) {
            replica.pause();
            node.inTransaction(session -> {
                Customer customer = new Customer();
                customer.id = 2;
                session.persist(customer);
                session.find(Account.class, 1L).customer = customer;
            });
            node.getCache().evict(Customer.class, 2L);

            try (Connection connection = DriverManager.getConnection(replica.url(url));
                    Session session = node.withOptions().connection(connection).openSession()) {
                assertThat(Hibernate.unproxy(session.find(Account.class, 1L).customer, Customer.class).id)
                        .isEqualTo(2);
            }
        }
    }
}
