package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.store.CacheStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a statement has committed is invalidated, although its transaction is rolled back. */
@Tag("each-version")
@Tag("slow")
class ImplicitCommitTest extends BankFixture {
    enum Commit {
        TRUNCATE(session -> nativeStatement(session, "truncate table Visit")),
        DDL_AFTER_COMMENTS(session -> nativeStatement(session, "-- select\n/* update */ create table Extra (id int)")),
        NATIVE_COMMIT(session -> nativeStatement(session, "commit")),
        PROCEDURE(session -> session.createStoredProcedureQuery("save_work").execute()),
        JDBC(session -> jdbc(session, "truncate table Visit"));

        private final Consumer<Session> work;

        Commit(Consumer<Session> work) {
            this.work = work;
        }
    }

    private final List<OutageStore> stores = new ArrayList<>();

    @Override
    CacheStore wrap(CacheStore store) {
        stores.add(new OutageStore(store));
        return stores.get(stores.size() - 1);
    }

    void createProcedure() {
        sql("create alias save_work for '" + Procedures.class.getName() + ".commit'");
    }

    @Override
    void openWarm(Map<String, ?> extra) {
        stores.clear();
        super.openWarm(extra);
        createProcedure();
    }

    private static void flushChanges(Session session) {
        Account account = session.find(Account.class, 1L);
        account.balance = 7;
        account.customer = null;
        session.flush();
    }

    private void rollBack(Consumer<Session> work) {
        node.inSession(session -> {
            session.beginTransaction();
            work.accept(session);
            session.getTransaction().rollback();
        });
    }

    private static void assertChangesAreSeen(SessionFactory factory) {
        factory.inTransaction(session -> {
            assertThat(balance(session, 1)).isEqualTo(7);
            assertThat(total(session)).isEqualTo(107);
            assertThat(session.find(Customer.class, 1L).accounts).hasSize(1);
        });
    }

    @Test
    void truncatedRowsAreGoneAtOnce() {
        openWarm(Map.of());
        Consumer<Session> check = session -> {
            assertThat(session.find(Account.class, 1L)).isNull();
            assertThat(session.createSelectionQuery("select sum(balance) from Account", Long.class)
                            .setCacheable(true)
                            .getSingleResult())
                    .isNull();
        };
        rollBack(session -> {
            session.createNativeMutationQuery("truncate table Account").executeUpdate();
            other.inTransaction(check::accept);
        });
        node.inTransaction(check::accept);
    }

    @ParameterizedTest
    @EnumSource
    void earlierFlushesAreInvalidatedAndLaterOnesAreNotCached(Commit commit) {
        openWarm(Map.of());
        rollBack(session -> {
            flushChanges(session);
            commit.work.accept(session);
            session.find(Note.class, 1L).text = "undone";
            session.flush();
        });
        if (commit != Commit.DDL_AFTER_COMMENTS) { // a schema change clears all regions
            assertThat(other.getCache().contains(Account.class, 2L)).isTrue();
        }
        assertChangesAreSeen(node);
        assertChangesAreSeen(other);
        assertThat(text(node)).isEqualTo("old");
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::readAll) == 0);
    }

    /** Hibernate closes such a session before it reports the commit. */
    @Test
    void aSessionThatClosesWithItsCommitLeavesNoLock() {
        openWarm(Map.of());
        Session session = node.withOptions().autoClose(true).openSession();
        session.beginTransaction();
        flushChanges(session);
        Commit.PROCEDURE.work.accept(session);
        session.getTransaction().commit();
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::readAll) == 0);
        assertChangesAreSeen(other);
    }

    @Test
    void aSuppliedConnectionMayCommitAfterItsSessionHasClosed() throws SQLException {
        openWarm(Map.of());
        try (Connection connection = DriverManager.getConnection(url)) {
            try (Session session = node.withOptions().connection(connection).openSession()) {
                session.beginTransaction();
                flushChanges(session);
            }
            assertBalance(100);
            connection.commit();
        }
        assertChangesAreSeen(other);
    }

    @Test
    void aChildSessionCommitsTheFlushOfItsParent() {
        openWarm(Map.of());
        rollBack(session -> {
            flushChanges(session);
            try (Session child = session.sessionWithOptions().connection().openSession()) {
                Commit.PROCEDURE.work.accept(child);
            }
        });
        assertChangesAreSeen(other);
    }

    @Test
    void aSessionMayBeClosedInsteadOfARollback() {
        openWarm(Map.of());
        try (Session session = node.openSession()) {
            session.beginTransaction();
            flushChanges(session);
            Commit.PROCEDURE.work.accept(session);
        }
        assertChangesAreSeen(other);
    }

    /** H2 does not tell whether a Java alias can commit. */
    @ParameterizedTest
    @EnumSource(names = "PROCEDURE", mode = EnumSource.Mode.EXCLUDE)
    void nothingIsCommittedDuringAnOutage(Commit commit) {
        assertIsRefusedDuringAnOutage(commit);
    }

    void assertIsRefusedDuringAnOutage(Commit commit) {
        openWarm(Map.of());
        stores.get(0).startOutage();
        rollBack(session -> {
            flushChanges(session);
            assertThatThrownBy(() -> commit.work.accept(session)).hasStackTraceContaining("did not acknowledge");
        });
        stores.get(0).endOutage();
        other.getCache().evictAllRegions();
        other.inTransaction(session -> assertThat(balance(session, 1)).isEqualTo(100));
    }

    @Test
    void theInvalidationFollowsAnOutageIfThePolicyAllowsTheCommit() {
        openWarm(Map.of(
                "hibernate.cache.concord.on-unavailable", "degrade", "hibernate.cache.concord.time-to-live", "1h"));
        stores.get(0).startOutage();
        rollBack(((Consumer<Session>) ImplicitCommitTest::flushChanges).andThen(Commit.PROCEDURE.work));
        stores.get(0).endOutage();
        assertChangesAreSeen(node);
        await().untilAsserted(() -> assertChangesAreSeen(other));
    }

    @Test
    void anOrdinaryRollbackSendsNothing() {
        openWarm(Map.of());
        List<Command> sent = new CopyOnWriteArrayList<>();
        stores.get(0).beforeExecute(sent::add);
        rollBack(session -> {
            Commit.PROCEDURE.work.accept(session); // before any change
            flushChanges(session);
            session.createNativeMutationQuery("/* drop; */ UPDATE Note set text = 'a; commit';")
                    .executeUpdate();
            session.createNativeQuery("(select 1)", Object.class).list();
        });
        assertThat(sent).isEmpty();
        assertThat(selects(BankFixture::readAll)).isZero();
    }
}
