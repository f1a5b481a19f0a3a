package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.ParameterMode;
import jakarta.persistence.StoredProcedureQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.hibernate.SharedSessionContract;
import org.hibernate.procedure.ProcedureCall;
import org.hibernate.query.SynchronizeableQuery;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stored procedure invalidates the tables that its call declares. */
@Tag("each-version")
@Tag("slow")
class ProcedureCallTest extends BankFixture {
    private final List<OutageStore> stores = new ArrayList<>();
    private int lastBalance;

    @Override
    CacheStore wrap(CacheStore store) {
        stores.add(new OutageStore(store));
        return stores.get(stores.size() - 1);
    }

    @BeforeEach
    void createProcedure() {
        stores.clear();
        openWarm(Map.of("hibernate.connection.autocommit", "true"));
        sql("create alias run_script for '" + Procedures.class.getName() + ".run'");
    }

    private static StoredProcedureQuery withScript(StoredProcedureQuery call, String script) {
        return call.registerStoredProcedureParameter(1, String.class, ParameterMode.IN)
                .setParameter(1, script);
    }

    private static StoredProcedureQuery declaring(SharedSessionContract session, String script) {
        ProcedureCall call = session.createStoredProcedureCall("run_script");
        ((SynchronizeableQuery) call).addSynchronizedEntityClass(Account.class);
        return withScript(call, script);
    }

    private String nextUpdate() {
        return "update Account set balance = " + ++lastBalance + " where id = 1";
    }

    /** Also awaits hits, which shows that no lock is left, and lets the next call find entries. */
    private void assertUpdateIsSeen() {
        assertBalance(lastBalance);
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::readAll) == 0);
    }

    @Test
    void eachDeclarationCounts() {
        for (Consumer<SynchronizeableQuery> declaration : List.<Consumer<SynchronizeableQuery>>of(
                call -> call.addSynchronizedEntityClass(Account.class),
                call -> call.addSynchronizedEntityName(Account.class.getName()),
                call -> call.addSynchronizedQuerySpace("Account"))) {
            node.inTransaction(session -> {
                ProcedureCall call = session.createStoredProcedureCall("run_script");
                declaration.accept(call);
                withScript(call, nextUpdate()).execute();
                assertThat(balance(session, 1)).isEqualTo(lastBalance);
            });
            assertThat(other.getCache().contains(Note.class, 1L)).isTrue();
            assertUpdateIsSeen();
        }
    }

    @Test
    void eachWayOfExecutingCounts() {
        for (Consumer<StoredProcedureQuery> execution : List.<Consumer<StoredProcedureQuery>>of(
                StoredProcedureQuery::executeUpdate,
                StoredProcedureQuery::getResultList,
                StoredProcedureQuery::getSingleResult,
                StoredProcedureQuery::getUpdateCount,
                StoredProcedureQuery::hasMoreResults,
                call -> call.getResultStream().close(),
                call -> ((ProcedureCall) call).getOutputs())) {
            node.inTransaction(session -> execution.accept(declaring(session, nextUpdate())));
            assertUpdateIsSeen();
        }
    }

    @Test
    void eachKindOfSessionCounts() {
        node.inStatelessTransaction(session -> declaring(session, nextUpdate()).execute());
        assertUpdateIsSeen();

        node.inTransaction(session -> {
            try (var child = session.sessionWithOptions().connection().openSession()) {
                declaring(child, nextUpdate()).execute();
            }
        });
        assertUpdateIsSeen();
    }

    @Test
    void withoutATransactionTheLocksEndWithTheCall() {
        node.inSession(session -> {
            declaring(session, nextUpdate()).execute();
            assertUpdateIsSeen();

            assertThatThrownBy(declaring(session, nextUpdate() + "; commit; select 1 / 0")::execute)
                    .hasStackTraceContaining("Division by zero");
            assertUpdateIsSeen();
        });
    }

    @Test
    void aNamedCallCanDeclareTables() {
        node.inTransaction(session -> {
            StoredProcedureQuery call = session.createNamedStoredProcedureQuery("script");
            call.unwrap(SynchronizeableQuery.class).addSynchronizedEntityClass(Account.class);
            call.setParameter(1, nextUpdate()).execute();
        });
        assertUpdateIsSeen();
    }

    @Test
    void collectionsAreInvalidatedAsByANativeStatement() {
        commitNewText();
        node.inTransaction(session -> {
            ProcedureCall call = session.createStoredProcedureCall("run_script");
            ((SynchronizeableQuery) call)
                    .addSynchronizedEntityClass(Note.class)
                    .addSynchronizedEntityClass(Account.class);
            withScript(call, "delete from Tag; delete from Account where id = 1")
                    .execute();
        });

        node.inTransaction(session -> {
            assertThat(session.find(Note.class, 1L).tags).isEmpty();
            assertThat(session.find(Customer.class, 1L).accounts).hasSize(1);
        });
    }

    @Test
    void aRollbackKeepsWhatTheProcedureHasCommitted() {
        node.inSession(session -> {
            session.beginTransaction();
            declaring(session, nextUpdate() + "; commit").execute();
            session.getTransaction().rollback();
        });
        assertUpdateIsSeen();
    }

    @Test
    void anOutageRefusesTheChange() {
        stores.get(0).startOutage();
        assertThatThrownBy(() -> node.inTransaction(
                        session -> declaring(session, nextUpdate()).execute()))
                .hasStackTraceContaining("did not acknowledge");
        assertThatThrownBy(() -> node.inSession(
                        session -> declaring(session, nextUpdate()).execute()))
                .hasStackTraceContaining("CacheException");
        stores.get(0).endOutage();

        assertBalance(100);
    }

    /** Hibernate adds the tables of a result class to those that the application has declared. */
    @Test
    void aResultClassAloneDeclaresNothing() {
        List<Command> sent = new CopyOnWriteArrayList<>();
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::readAll) == 0);
        stores.get(0).beforeExecute(sent::add);
        node.inTransaction(session -> {
            withScript(session.createStoredProcedureQuery("run_script"), "").execute();
            withScript(session.createStoredProcedureQuery("run_script", Account.class), "")
                    .getResultList();
        });
        assertThat(sent).isEmpty();
        assertThat(selects(BankFixture::readAll)).isZero();
    }

    @Test
    void aResultClassCountsInACallThatEvidentlyWrites() {
        node.inTransaction(session -> {
            ProcedureCall call = session.createStoredProcedureCall("run_script", Account.class);
            ((SynchronizeableQuery) call).addSynchronizedEntityClass(Account.class);
            withScript(call, nextUpdate()).executeUpdate();
        });
        assertUpdateIsSeen();

        node.inTransaction(session -> {
            ProcedureCall call = session.createStoredProcedureCall("run_script", Account.class);
            ((SynchronizeableQuery) call).addSynchronizedQuerySpace("written");
            withScript(call, nextUpdate()).getResultList();
        });
        assertUpdateIsSeen();
    }
}
