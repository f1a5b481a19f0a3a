package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import io.concordcache.hibernate.transaction.ConnectionLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.hibernate.cache.CacheException;

/** The soft locks on a write set, one in each cache. Thread-safe. */
final class HeldLocks {
    private static final String GENERAL_ERROR = "HY000";

    private record Held(Subscriber subscriber, ConnectionLock lock) {}

    /** Keeps other instances from caching anything that these locks ignore. */
    private record OpenCommit(StoreConnection store, Runnable end) {}

    private final List<Held> locks = new ArrayList<>(1);
    private final Queue<OpenCommit> commits = new ConcurrentLinkedQueue<>();
    private final List<Subscriber> withNewSchema;

    private HeldLocks(WriteSet writes) {
        withNewSchema = writes.has(SqlTrait.CHANGES_SCHEMA)
                ? List.copyOf(writes.changes().keySet())
                : List.of();
    }

    /**
     * Acquires all locks, or none.
     *
     * @param canUseOutbox whether the caller can record the changes in their transaction
     * @throws SQLTransientException if the changes must not be committed
     */
    static HeldLocks acquire(WriteSet writes, boolean canUseOutbox) throws SQLTransientException {
        HeldLocks held = new HeldLocks(writes);
        try {
            for (Map.Entry<Subscriber, ConnectionChanges> each :
                    writes.changes().entrySet()) {
                Subscriber subscriber = each.getKey();
                if (subscriber.isActive()) {
                    ConnectionChanges changes = held.withOtherVersions(subscriber, each.getValue(), writes);
                    if (changes.needsLock()) {
                        held.locks.add(new Held(
                                subscriber, ConnectionLock.acquire(subscriber.store(), changes, canUseOutbox)));
                    }
                }
            }
            return held;
        } catch (CacheException e) {
            held.unlock(false);
            throw refusal(e);
        } catch (RuntimeException | Error e) {
            held.unlock(false);
            throw e;
        }
    }

    /** Invalidates changes that the database has committed already, so an unavailable store only postpones that. */
    static void invalidate(WriteSet committed) {
        try {
            acquire(committed, false).release(false);
        } catch (SQLTransientException _) {
            committed.changes().forEach((subscriber, changes) -> {
                if (changes.needsLock()) {
                    subscriber.store().clearLater(changes.affectedRoles());
                }
            });
        }
    }

    private ConnectionChanges withOtherVersions(Subscriber subscriber, ConnectionChanges own, WriteSet writes) {
        ConnectionChanges all = new ConnectionChanges();
        Runnable end = writes.beginCommit(subscriber, all);
        if (end != null) {
            commits.add(new OpenCommit(subscriber.store(), end));
        }
        if (!all.needsLock()) {
            return own;
        }
        all.addAll(own);
        return all;
    }

    static SQLTransientException refusal(CacheException cause) {
        return new SQLTransientException(cause.getMessage(), GENERAL_ERROR, cause);
    }

    /** Returns whether a store has not acknowledged its lock, so that the outbox must record the changes. */
    boolean needOutbox() {
        return locks.stream().anyMatch(each -> each.lock.needsOutbox());
    }

    /** Records the changes that are not locked in the connection's transaction. */
    void writeOutbox(Connection connection) throws SQLTransientException {
        try {
            locks.forEach(each -> each.lock.writeOutbox(connection));
        } catch (CacheException e) {
            throw refusal(e);
        }
    }

    /** The same in this thread's JTA transaction, whose connections may have been closed. */
    void writeOutboxInJta() throws SQLException {
        for (Held each : locks) {
            if (each.lock.needsOutbox()) {
                try {
                    each.subscriber.inJtaTransaction(each.lock::writeOutbox);
                } catch (CacheException e) {
                    throw refusal(e);
                }
            }
        }
    }

    /** @param isOutcomeUnknown whether the database may still commit the changes */
    void release(boolean isOutcomeUnknown) {
        try {
            withNewSchema.stream().filter(Subscriber::isActive).forEach(Subscriber::afterSchemaChange);
        } finally {
            unlock(isOutcomeUnknown);
        }
    }

    private void unlock(boolean isOutcomeUnknown) {
        for (OpenCommit commit = commits.poll(); commit != null; commit = commits.poll()) {
            if (isOutcomeUnknown) {
                var _ = commit.store.runLater(
                        commit.end, Duration.ofMillis(commit.store.locks().timeoutMillis()));
            } else {
                commit.end.run();
            }
        }
        locks.forEach(each -> each.lock.release(isOutcomeUnknown));
    }
}
