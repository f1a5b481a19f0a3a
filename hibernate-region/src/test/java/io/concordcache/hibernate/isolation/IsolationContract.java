package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceException;
import java.sql.Connection;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.Currency;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** A transaction reads what the database would show it at its isolation level, and what it rolls back is not cached. */
abstract class IsolationContract extends BankFixture {
    static final String LEVEL = "hibernate.connection.isolation";
    static final String HANDLING = "hibernate.cache.concord.isolation";

    private static final Map<String, Consumer<Session>> OPENINGS = Map.of(
            "nothing",
            session -> {},
            "a query without a table",
            session -> session.createSelectionQuery("select 1", Integer.class).list(),
            "a read of another table",
            session -> session.find(Address.class, 1L),
            "a locking read",
            session -> session.find(Address.class, 1L, LockModeType.PESSIMISTIC_WRITE, Map.of()),
            "a write",
            session -> session.createMutationQuery("update Address set city = 'Oslo'")
                    .executeUpdate());

    private static void fixSnapshot(Session session) {
        session.createSelectionQuery("select count(*) from Address", Long.class).getSingleResult();
    }

    int snapshotLevel() {
        return Connection.TRANSACTION_REPEATABLE_READ;
    }

    private static void transfer(SessionFactory writer) {
        writer.inTransaction(session -> {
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
        transfer(other);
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

        assertThat(selects(BankFixture::readAll)).isEqualTo(1);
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
    void aFirstReadFixesTheSnapshotAsItDoesWithoutACache() {
        compareAtRepeatableRead((session, writer) -> {
            int first = balance(session, 1);
            transfer(writer);
            return first + balance(session, 2);
        });
    }

    @Test
    void aCachedResultFixesTheSnapshotToo() {
        compareAtRepeatableRead((session, writer) -> {
            total(session);
            transfer(writer);
            return balance(session, 2);
        });
    }

    @Test
    void anUpdateIsLostOnlyIfItIsWithoutACache() {
        compareAtRepeatableRead((session, writer) -> {
            Account account = session.find(Account.class, 1L);
            writer.inTransaction(second -> second.find(Account.class, 1L).balance += 10);
            return ++account.balance;
        });
    }

    @Test
    void aResultIsAHitAsTheFirstReadIfAStatementFixesTheSnapshotOfAllTables() {
        openWarm(Map.of(LEVEL, snapshotLevel()));
        Consumer<Session> page = session -> {
            total(session);
            readAll(session);
        };

        assertThat(selects(page)).isZero();
    }

    @Test
    void theEagerReferencesOfTheFirstQueryAreHits() {
        openWarm(Map.of(LEVEL, snapshotLevel()));
        sql("insert into Visit(pages, version, note_id) values (1, current_timestamp, 1)");

        assertThat(selects(session -> assertThat(session.createSelectionQuery("from Visit", Visit.class)
                                .getSingleResult()
                                .note)
                        .isNotNull()))
                .isOne();
    }

    /** Runs a transaction after each opening, on a warm cache and without one. It gets the factory for a concurrent writer. */
    private void compareAtRepeatableRead(BiFunction<Session, SessionFactory, Integer> transaction) {
        open(Map.of(LEVEL, Connection.TRANSACTION_REPEATABLE_READ));
        try (SessionFactory plain = openWithoutCache()) {
            OPENINGS.forEach((name, opening) -> assertThat(outcome(node, other, opening, transaction))
                    .as("after %s", name)
                    .isEqualTo(outcome(plain, plain, opening, transaction)));
        }
    }

    private String outcome(
            SessionFactory factory,
            SessionFactory writer,
            Consumer<Session> opening,
            BiFunction<Session, SessionFactory, Integer> transaction) {
        sql("update Account set balance = 100");
        factory.getCache().evictAllRegions();
        await().pollDelay(Duration.ZERO).until(() -> {
            factory.inTransaction(session -> assertThat(total(session) + balance(session, 1) + balance(session, 2))
                    .isEqualTo(400));
            return factory != node || node.getCache().contains(Account.class, 2L);
        });
        try {
            return "returns "
                    + factory.fromTransaction(session -> {
                        opening.accept(session);
                        return transaction.apply(session, writer);
                    });
        } catch (PersistenceException e) {
            return "fails with " + e.getClass().getSimpleName();
        }
    }
}
