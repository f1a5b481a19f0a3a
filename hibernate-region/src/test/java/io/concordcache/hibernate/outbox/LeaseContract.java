package io.concordcache.hibernate.outbox;

import static io.concordcache.raft.store.OutboxLeases.WriteOutcome.CONFLICT;
import static io.concordcache.raft.store.OutboxLeases.WriteOutcome.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.hibernate.Databases;
import java.sql.Connection;
import java.sql.SQLException;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Test;

/** The behaviour of the outbox lease that depends on the database's locks. */
abstract class LeaseContract extends LeaseFixture {
    /** Makes instances that start later use the strictest form of REPEATABLE READ. */
    void useSnapshotIsolation() {
        poolConfig.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
    }

    boolean abortsSnapshots() {
        return true;
    }

    @Test
    void commitsSucceedWhileAllServersHang() {
        Instance writer = startWithStock();
        Instance reader = start();
        reader.awaitHit(1, 0);

        writer.store().hang();
        reader.store().hang();
        for (int amount = 1; amount <= 3; amount++) {
            writer.setAmount(1, amount);
            assertThat(reader.amount(1)).isEqualTo(amount);
        }
        assertThat(meters.writes(WRITTEN)).isEqualTo(3);
        assertThat(meters.areHeld()).isFalse();

        reader.store().resume(); // the writer never returns
        reader.awaitHit(1, 3);
        assertThat(outboxRows()).isZero();
    }

    @Test
    void aFrozenWriterCostsHitsButDelaysNoOrdinaryCommit() {
        Instance frozen = startWithStock();
        Instance other = start();
        other.awaitHit(1, 0);
        frozen.store().cutOff();

        try (StatelessSession session = frozen.factory().openStatelessSession()) {
            writeWithoutCommit(session, 1, 7);
            assertThat(Databases.selects(other.factory(), () -> other.amount(1)))
                    .isOne();
            other.setAmount(2, 5);
            eventually()
                    .until(() -> log.all().stream()
                            .anyMatch(line ->
                                    line.contains("a transaction has locked the lease") && line.contains("PgBouncer")));
            assertThat(Databases.selects(other.factory(), () -> other.amount(1)))
                    .isOne();
            session.getTransaction().commit();
        }

        other.awaitHit(1, 7);
        other.awaitHit(2, 5);
    }

    @Test
    void aSnapshotThatIsOlderThanARenewalCommitsOrFailsWithItsOwnCause() {
        useSnapshotIsolation();
        Instance writer = startWithStock();

        Throwable failure = catchThrowable(() -> writer.factory().inTransaction(session -> {
            session.find(Stock.class, 1L).amount = 1;
            session.createNativeQuery("select token from concord_lease", Long.class)
                    .list(); // H2's snapshots are per table
            awaitRenewal();
            writer.store().cutOff();
        }));

        if (abortsSnapshots()) {
            assertThat(failure).hasStackTraceContaining("the outbox lease was renewed after its snapshot");
        }
        assertThat(meters.writes(abortsSnapshots() ? CONFLICT : WRITTEN)).isOne();
        assertThat(writer.amount(1)).isEqualTo(abortsSnapshots() ? 0 : 1);
        eventually().ignoreExceptions().untilAsserted(() -> writer.setAmount(1, 2));
        writer.store().resume();
        writer.awaitHit(1, 2);
    }

    @Test
    void aSaturatedPoolDelaysNeitherReplayNorRenewal() throws SQLException {
        poolConfig.setMaximumPoolSize(2);
        poolConfig.setAutoCommit(false);
        Instance only = startWithStock();
        only.awaitHit(2, 0);
        only.store().cutOff();
        only.setAmount(1, 1);

        Connection last = only.pool().getConnection();
        only.store().resume();
        eventually().until(() -> outboxRows() == 0 && meters.areHeld());
        awaitRenewal();
        last.close();

        only.awaitHit(1, 1);
        only.factory().close();
        eventually().until(() -> only.pool().getHikariPoolMXBean().getActiveConnections() == 0);
        assertThat(meters.isEmpty()).isTrue();
    }
}
