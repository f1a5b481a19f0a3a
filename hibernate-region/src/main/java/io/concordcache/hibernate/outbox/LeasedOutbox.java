package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.store.Outbox;
import io.concordcache.raft.store.OutboxLeases;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.cache.CacheException;

/** The outbox with a lease (ADR 54): a commit without a soft lock blocks all renewals, and waits until no node serves hits. Thread-safe. */
final class LeasedOutbox implements Outbox {
    private final OutboxTable table;
    private final LeaseStatements statements;
    private final OutboxLease lease;
    private final OutboxLeases meters;

    LeasedOutbox(OutboxTable table, LeaseStatements statements, OutboxLease lease, OutboxLeases meters) {
        this.table = table;
        this.statements = statements;
        this.lease = lease;
        this.meters = meters;
    }

    /** Locks the token each time, because a savepoint or an implicit commit may have released it. */
    @Override
    public void write(Connection connection, List<Outbox.Item> items) {
        OutboxLeases.WriteOutcome outcome = OutboxLeases.WriteOutcome.FAILED;
        try {
            long token = statements
                    .lockToken(connection)
                    .orElseThrow(() -> new SQLException("the lease's table has no row"));
            waitUntil(lease.observe(token));
            table.insert(connection, items);
            outcome = OutboxLeases.WriteOutcome.WRITTEN;
        } catch (SQLException e) {
            String cause = "it could not lock the outbox lease";
            if (LeaseDialect.isConflict(e)) {
                outcome = OutboxLeases.WriteOutcome.CONFLICT;
                cause = "the outbox lease was renewed after its snapshot, or locking it caused a deadlock";
            }
            throw new CacheException(
                    "the second-level cache did not acknowledge this transaction's changes, and " + cause
                            + ". It must be rolled back; retry the transaction (setting " + LeaseDialect.SETTING + "): "
                            + e.getMessage(),
                    e);
        } finally {
            meters.record(outcome);
        }
    }

    /** An interrupt must not shorten the wait, and need not fail the commit. */
    private static void waitUntil(long nanos) {
        boolean wasInterrupted = false;
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            wasInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(left);
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void recover() {
        // This node's lease has ended before each such commit, and its renewal replays the table.
    }

    @Override
    public void close() {
        // The LeaseService has the threads and the connection.
    }
}
