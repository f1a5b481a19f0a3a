package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.log.LogLines;
import java.sql.Connection;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.Currency;
import java.util.Map;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/** A transaction reads what the database would show it at its isolation level, and what it rolls back is not cached. */
abstract class IsolationContract extends BankFixture {
    static final String LEVEL = "hibernate.connection.isolation";
    static final String HANDLING = "hibernate.cache.concord.isolation";

    /** The statements of a warm page at REPEATABLE READ. */
    int selectsOfAWarmSnapshot() {
        return 1;
    }

    private static void fixSnapshot(Session session) {
        session.createSelectionQuery("select count(*) from Address", Long.class).getSingleResult();
    }

    int snapshotLevel() {
        return Connection.TRANSACTION_REPEATABLE_READ;
    }

    void transfer() {
        other.inTransaction(session -> {
            session.find(Account.class, 1L).balance -= 50;
            session.find(Account.class, 2L).balance += 50;
        });
    }

    private void changeEverything() {
        other.inTransaction(session -> {
            Address address = new Address();
            address.id = 2;
            address.city = "Rome";
            session.persist(address);
            Account account = new Account();
            account.id = 3;
            account.balance = 1;
            account.customer = session.find(Customer.class, 1L);
            session.persist(account);
            account.customer.address = address;
        });
        transfer();
        warm(other);
        warm(other);
    }

    private void assertKeepsItsSnapshot(Session session) {
        fixSnapshot(session);
        changeEverything();

        Customer customer = session.find(Customer.class, 1L);
        assertThat(customer.address.getCity()).isEqualTo("Oslo");
        assertThat(balance(session, 2)).isEqualTo(100);
        assertThat(customer.accounts).hasSize(2);
        assertThat(total(session)).isEqualTo(200);
        assertThat(Databases.selects(node, () -> session.find(Note.class, 1L))).isZero();
    }

    @Test
    void aHitIsNotNewerThanTheSnapshot() {
        openWarm(Map.of(LEVEL, snapshotLevel()));
        try (LogLines log = new LogLines("io.concordcache")) {
            node.inTransaction(this::assertKeepsItsSnapshot);
            assertThat(log.all())
                    .filteredOn(line -> line.contains("after it began"))
                    .isNotEmpty()
                    .hasSizeLessThanOrEqualTo(2)
                    .allMatch(line -> line.contains(HANDLING + "=ignore"));
        }
        node.inTransaction(session -> assertThat(balance(session, 2)).isEqualTo(150));
    }

    @Test
    void ignoringTheLevelRestoresTheHitsAndTheirAnomaly() {
        openWarm(Map.of(LEVEL, snapshotLevel(), HANDLING, "ignore"));

        assertThat(selects(BankFixture::readAll)).isZero();
        assertThatThrownBy(() -> node.inTransaction(this::assertKeepsItsSnapshot))
                .hasMessageContaining("Address");
    }

    @Test
    void aLevelThatTheApplicationSetsOnTheConnectionCounts() {
        openWarm(Map.of(LEVEL, Connection.TRANSACTION_READ_COMMITTED));
        node.inSession(session -> {
            session.doWork(connection -> connection.setTransactionIsolation(snapshotLevel()));
            session.beginTransaction();
            assertKeepsItsSnapshot(session);
            session.getTransaction().commit();
        });
    }

    @Test
    void theSecondPageIsWarmAtOnceAndOnAnIdleNode() {
        open(Map.of(LEVEL, snapshotLevel()));
        node.inTransaction(BankFixture::readAll);

        assertThat(selects(BankFixture::readAll)).isEqualTo(selectsOfAWarmSnapshot());
        assertThat(selects(session -> session.find(Currency.class, 1L))).isZero();
        long stored = System.currentTimeMillis();
        await().pollDelay(Duration.ZERO).until(() -> System.currentTimeMillis() > stored);
        assertThat(Databases.selects(other, () -> other.inTransaction(session -> session.find(Currency.class, 1L))))
                .isZero();
    }

    @Test
    void aSerializableTransactionHitsOnlyImmutableEntities() {
        openWarm(Map.of(LEVEL, Connection.TRANSACTION_SERIALIZABLE));

        assertThat(selects(BankFixture::readAll)).isEqualTo(4);
    }

    @Test
    void aDirtyReadIsNotCached() {
        open(Map.of(LEVEL, Connection.TRANSACTION_READ_UNCOMMITTED));
        other.inSession(writer -> {
            writer.beginTransaction();
            writer.createMutationQuery("update Account set balance = 0").executeUpdate();
            node.inTransaction(BankFixture::readAll);
            writer.getTransaction().rollback();
        });

        node.inSession(session -> {
            session.doWork(connection -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED));
            assertThat(balance(session, 1)).isEqualTo(100);
            assertThat(total(session)).isEqualTo(200);
        });
    }

    /** Open-in-view holds the connection, and without auto-commit its first read begins the next transaction. */
    @Test
    void aSnapshotFromBeforeTheTransactionIsNotCached() {
        openWarm(Map.of(LEVEL, snapshotLevel(), "hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_HOLD"));
        node.inSession(session -> {
            fixSnapshot(session);
            other.inTransaction(writer -> writer.remove(writer.find(Account.class, 2L)));
            assertThat(node.getCache().contains(Account.class, 2L)).isFalse();
            session.beginTransaction();
            assertThat(balance(session, 2)).isEqualTo(100);
            session.getTransaction().commit();
        });

        assertThat(node.getCache().contains(Account.class, 2L)).isFalse();
    }

    @Test
    void aFlushThatIsRolledBackIsNotCached() {
        openWarm(Map.of(LEVEL, Connection.TRANSACTION_READ_COMMITTED));
        node.inTransaction(session -> {
            Savepoint savepoint = session.doReturningWork(Connection::setSavepoint);
            session.find(Note.class, 1L).text = "undone";
            session.flush();
            session.doWork(connection -> connection.rollback(savepoint));
            session.find(Account.class, 1L).balance = 5;
        });
        assertThat(selects(session -> assertThat(balance(session, 1)).isEqualTo(5)))
                .as("the commit's own flush is cached")
                .isZero();
        assertThat(text(node)).isEqualTo("old");
        assertThat(node.getCache().contains(Note.class, 1L)).isTrue();

        node.inTransaction(session -> {
            nativeStatement(session, "savepoint s");
            session.find(Note.class, 1L).text = "undone";
            session.flush();
            nativeStatement(session, "rollback to savepoint s");
        });
        assertThat(text(other)).isEqualTo("old");

        node.inTransaction(session -> {
            session.find(Note.class, 1L).text = "undone";
            session.flush();
            session.doWork(Connection::rollback);
        });
        assertThat(text(other)).isEqualTo("old");
    }

    @Test
    void anInsertWithoutALockIsNotInTheSnapshot() {
        openWarm(Map.of(LEVEL, snapshotLevel(), "hibernate.cache.use_query_cache", "false"));
        node.inTransaction(session -> {
            fixSnapshot(session);
            other.inTransaction(writer -> writer.persist(new Visit()));
            node.inTransaction(
                    reader -> assertThat(reader.find(Visit.class, 1L)).isNotNull());
            assertThat(session.find(Visit.class, 1L)).isNull();
        });
    }

    @Test
    void aFlushOnThisNodeDoesNotFallBetweenAHitAndTheSnapshot() {
        openWarm(Map.of(LEVEL, snapshotLevel()));
        node.inSession(writer -> {
            writer.beginTransaction();
            writer.find(Account.class, 1L).balance -= 50;
            writer.find(Account.class, 2L).balance += 50;
            writer.flush();
            node.inTransaction(reader -> {
                int first = balance(reader, 1);
                writer.getTransaction().commit();
                assertThat(first + balance(reader, 2)).isEqualTo(200);
            });
        });

        assertThat(selects(session -> balance(session, 1))).isEqualTo(selectsOfAWarmSnapshot());
    }
}
