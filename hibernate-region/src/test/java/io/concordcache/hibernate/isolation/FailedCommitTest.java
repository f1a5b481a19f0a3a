package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.isolation.FailingConnections.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit without an answer keeps its lock, and one that the database has refused releases it. */
@Tag("each-version")
@Tag("slow")
class FailedCommitTest extends BankFixture {
    enum Writer {
        SESSION(factory -> factory.inTransaction(FailedCommitTest::update)),
        STATELESS(factory -> factory.inStatelessTransaction(FailedCommitTest::updateStateless)),
        CHILD(factory -> factory.inTransaction(session -> {
            try (Session child = session.sessionWithOptions().connection().openSession()) {
                update(child);
            }
        }));

        private final Consumer<SessionFactory> work;

        Writer(Consumer<SessionFactory> work) {
            this.work = work;
        }
    }

    private FailingConnections connections;

    private void openFailing(String lockTimeout) {
        String database = createDatabase();
        connections = new FailingConnections(database);
        open(
                database,
                Map.of(
                        "hibernate.connection.provider_class",
                        connections,
                        "hibernate.cache.concord.lock-timeout",
                        lockTimeout));
        warm(node);
    }

    private static void update(Session session) {
        session.find(Account.class, 1L).balance = 7;
        session.flush();
    }

    private static void updateStateless(StatelessSession session) {
        Account account = Stateless.get(session, Account.class, 1L);
        account.balance = 7;
        session.update(account);
    }

    private void assertFails(Consumer<SessionFactory> work) {
        assertThatThrownBy(() -> work.accept(node)).hasStackTraceContaining("injected");
    }

    private void assertALateCommitIsSeen() throws Exception {
        assertBalance(100);
        connections.deliver();
        assertBalance(7);
    }

    @ParameterizedTest
    @CsvSource({"SESSION, CONNECTION_LOST", "SESSION, FAILOVER", "STATELESS, CONNECTION_LOST", "CHILD, FAILOVER"})
    void aCommitMaySucceedAfterItsFailure(Writer writer, Failure failure) throws Exception {
        openFailing("60s");
        connections.failNext("commit", failure);
        assertFails(writer.work);
        assertALateCommitIsSeen();
    }

    @Test
    void aStatementWithoutATransactionMaySucceedAfterItsFailure() throws Exception {
        openFailing("60s");
        connections.failNext("executeUpdate|executeBatch", Failure.CONNECTION_LOST);
        Account account = new Account();
        account.balance = 1;
        assertFails(factory -> factory.inStatelessSession(session -> Stateless.insert(session, account)));
        assertBalance(100);
        connections.deliver();
        other.inTransaction(session -> assertThat(total(session)).isEqualTo(201));
    }

    @Test
    void aProcedureMayCommitAfterItsFailure() throws Exception {
        openFailing("60s");
        sql("create alias save_work for '" + Procedures.class.getName() + ".commit'");
        connections.failNext("execute", Failure.CONNECTION_LOST);
        assertFails(factory -> factory.inTransaction(session -> {
            update(session);
            session.createStoredProcedureQuery("save_work").execute();
        }));
        assertALateCommitIsSeen();
    }

    @Test
    void hitsReturnWhenTheLockHasExpired() throws Exception {
        openFailing("1s");
        connections.failNext("commit", Failure.CONNECTION_LOST);
        assertFails(Writer.SESSION.work);
        connections.deliver();
        await().until(() -> selects(BankFixture::readAll) == 0);
        assertBalance(7);
    }

    @ParameterizedTest
    @EnumSource
    void aRefusedCommitReleasesItsLock(Writer writer) {
        openFailing("60s");
        connections.failNext("commit", Failure.REFUSED);
        assertFails(writer.work);
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::readAll) == 0);
        assertBalance(100);
    }

    @Test
    void aConnectionThatIsLostBeforeTheCommitCostsNoEntry() {
        openFailing("60s");
        connections.failNext("executeUpdate|executeBatch", Failure.CONNECTION_LOST);
        assertFails(Writer.SESSION.work);
        assertThat(selects(BankFixture::readAll)).isZero();
    }
}
