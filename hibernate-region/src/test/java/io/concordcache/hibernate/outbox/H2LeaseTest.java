package io.concordcache.hibernate.outbox;

import static io.concordcache.raft.store.OutboxLeases.WriteOutcome.FAILED;
import static io.concordcache.raft.store.OutboxLeases.WriteOutcome.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.store.RoleClears;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on H2, and the behaviour that is the same on all databases. */
@Tag("slow")
class H2LeaseTest extends LeaseContract {
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    private static List<Object> readInEachWay(Instance instance) {
        return Stream.<Function<Session, Object>>of(
                        session -> session.find(Product.class, 1L).code,
                        session -> List.copyOf(session.find(Product.class, 1L).tags),
                        session -> session.bySimpleNaturalId(Product.class).getReference("old") != null,
                        session -> session.createSelectionQuery("select code from Product", String.class)
                                .setCacheable(true)
                                .list())
                .map(read -> instance.factory().fromSession(read))
                .toList();
    }

    @Test
    @Tag("each-version")
    void aReaderThatOnlyHoldsTheLeaseSeesEachCommitOfAWriterThatIsCutOff() {
        Instance writer = startWithStock();
        sql("insert into Product (id, code) values (1, 'old')");
        settings.put(PREFIX + "on-unavailable", "fail");
        Instance reader = start();
        reader.awaitNoSql(() -> readInEachWay(reader));
        writer.store().cutOff();
        reader.store().hangAt(SoftLockCommand.SoftLock.class); // the stale entries stay in the store

        writer.factory().inTransaction(session -> {
            Product product = session.find(Product.class, 1L);
            product.code = "new";
            product.tags.add("sale");
        });

        assertThat(readInEachWay(reader)).containsExactly("new", List.of("sale"), false, List.of("new"));
        assertThat(CacheReport.of(reader.factory()).toString()).contains("bypassed-outbox-lease");
        reader.store().cutOff();
        assertThatThrownBy(() -> reader.setAmount(1, 1)).hasStackTraceContaining("it must be rolled back");
    }

    @Test
    void aCommitDoesNotWaitForAnUnlockThatHangs() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(2, 0);
        writer.store().hangAt(SoftLockCommand.SoftUnlock.class);

        writer.setAmount(1, 1);

        assertThat(reader.amount(1)).isOne();
        writer.store().resume();
        reader.awaitHit(1, 1);
        assertThat(RoleClears.of(store).counts()).isEmpty();
    }

    @Test
    void aSnapshotWaitsForAFailoverInsteadOfRiskingAConflict() {
        Instance impatient = startWithStock();
        useSnapshotIsolation();
        Instance patient = start();
        patient.store().hang();
        impatient.store().hang();

        CompletableFuture<Void> commit = CompletableFuture.runAsync(() -> patient.setAmount(1, 1));
        impatient.setAmount(2, 2);
        assertThat(commit).isNotDone();

        patient.store().resume();
        commit.join();
        assertThat(meters.writes(WRITTEN)).isOne();
        patient.awaitHit(2, 2);
    }

    @Test
    @Tag("each-version")
    void statelessAndChildSessionsBlockRenewalsOnlyAtTheCommit() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(1, 0);
        reader.awaitHit(2, 0);
        writer.store().cutOff();

        writer.factory().inStatelessTransaction(session -> {
            session.update(Stock.of(1, 1));
            awaitRenewal();
        });
        reader.awaitHit(1, 1);
        writer.factory().inTransaction(parent -> {
            try (Session child = parent.sessionWithOptions().connection().openSession()) {
                child.find(Stock.class, 2L).amount = 2;
                child.flush();
            }
            awaitRenewal();
        });
        reader.awaitHit(2, 2);
    }

    @Test
    void aSavepointCannotRemoveTheRecordOfALaterChange() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(1, 0);
        writer.store().cutOff();

        writer.factory().inStatelessTransaction(session -> {
            Savepoint savepoint = session.doReturningWork(Connection::setSavepoint);
            session.update(Stock.of(1, 1));
            session.doWork(connection -> connection.rollback(savepoint));
            session.update(Stock.of(1, 2));
        });

        reader.awaitHit(1, 2);
    }

    @Test
    void whatAStatementCommitsImplicitlyIsInTheOutbox() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(1, 0);
        writer.store().cutOff();

        writer.factory().inSession(session -> {
            session.beginTransaction();
            session.find(Stock.class, 1L).amount = 1;
            session.flush();
            session.createNativeMutationQuery("create table scratch (id int)").executeUpdate();
            session.getTransaction().rollback();
        });

        reader.awaitHit(1, 1);
    }

    @Test
    void eachCommitOnASuppliedConnectionIsInTheOutbox() throws SQLException {
        Instance writer = startWithStock();
        Instance reader = start();
        writer.store().cutOff();

        try (Connection connection = writer.pool().getConnection();
                StatelessSession session = writer.factory().openStatelessSession(connection)) {
            connection.setAutoCommit(false);
            for (int amount = 1; amount <= 4; amount++) {
                if (amount <= 2) {
                    session.update(Stock.of(1, amount));
                } else {
                    session.createMutationQuery("update Stock set amount = amount + 1")
                            .executeUpdate();
                }
                connection.commit();
                reader.awaitHit(1, amount);
            }
        }
    }

    @Test
    void aKeyThatChangesAgainAfterAnImplicitCommitIsRecordedAgain() {
        Instance writer = startWithStock();
        Instance reader = start();
        writer.store().cutOff();

        writer.factory().inStatelessTransaction(session -> {
            session.update(Stock.of(1, 1));
            session.createNativeMutationQuery("create table scratch (id int)").executeUpdate();
            reader.awaitHit(1, 1);
            session.update(Stock.of(1, 2));
        });

        reader.awaitHit(1, 2);
    }

    @Test
    void aStatelessRollbackDoesNotWaitForServersThatHang() {
        Instance only = startWithStock();
        only.store().hang();

        only.factory().inStatelessSession(session -> {
            session.beginTransaction();
            session.update(Stock.of(1, 1));
            session.getTransaction().rollback();
        });

        assertThat(only.amount(1)).isZero();
    }

    @Test
    void anInterruptDoesNotShortenTheWait() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(1, 0);
        writer.store().cutOff();
        reader.store().hangAt(SoftLockCommand.SoftLock.class);

        writer.factory().inTransaction(session -> {
            session.find(Stock.class, 1L).amount = 1;
            session.doWork(connection ->
                    connection.createStatement().execute("select 1 from concord_lease for update wait 60"));
            Thread.currentThread().interrupt();
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(reader.amount(1)).isOne();
    }

    @Test
    void withoutItsRowTheLeaseFailsCommitsUntilItHasBeenRecreated() {
        Instance only = startWithStock();
        only.store().cutOff();

        assertThatThrownBy(() -> only.factory().inTransaction(session -> {
                    session.find(Stock.class, 1L).amount = 1;
                    session.doWork(connection -> connection.createStatement().execute("delete from concord_lease"));
                }))
                .hasStackTraceContaining("the lease's table has no row");
        assertThat(only.amount(1)).isZero();
        assertThat(meters.writes(FAILED)).isOne();

        sql("delete from concord_lease");
        eventually().ignoreExceptions().untilAsserted(() -> only.setAmount(1, 2));
        sql("delete from concord_lease");
        only.store().resume();
        only.awaitHit(1, 2);
    }

    @Test
    void aStaleEntryHealsWhileTheLeaseIsLost() {
        Instance only = startWithStock();
        only.awaitHit(1, 0);
        sql("alter table concord_lease rename to elsewhere", "update Stock set amount = 9");
        eventually().until(() -> !meters.areHeld());

        only.factory()
                .inSession(session -> session.createSelectionQuery("from Stock", Stock.class)
                        .setCacheMode(CacheMode.REFRESH)
                        .list());

        sql("alter table elsewhere rename to concord_lease");
        only.awaitHit(1, 9);
    }
}
