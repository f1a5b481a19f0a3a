package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.jspecify.annotations.Nullable;

/** The changes of all observed connections in one JTA transaction, which are locked while it completes. Thread-safe. */
final class JtaWrites implements Synchronization {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Map<Transaction, JtaWrites> OPEN = new ConcurrentHashMap<>();

    private final Transaction transaction;
    private final WriteSet writes = new WriteSet();
    private final List<HeldLocks> locks = new ArrayList<>(1);

    /** For each cache, the version of the oldest catalog by which a write was planned. */
    private final Map<Subscriber, Long> catalogVersions = new HashMap<>(2);

    private boolean isCompleting;
    private boolean hasEnded;

    private JtaWrites(Transaction transaction) {
        this.transaction = transaction;
    }

    /** Returns null if this thread has no JTA transaction in which a statement can run. */
    static @Nullable JtaWrites current(Subscriber subscriber) throws SQLException {
        JtaPlatform platform = subscriber.jta();
        TransactionManager manager = platform == null ? null : platform.retrieveTransactionManager();
        try {
            Transaction transaction = manager == null ? null : manager.getTransaction();
            if (platform == null || transaction == null || !isOpen(transaction)) {
                return null;
            }
            JtaWrites known = OPEN.get(transaction);
            if (known == null) {
                known = new JtaWrites(transaction);
                OPEN.put(transaction, known);
                known.register(platform, subscriber);
            }
            return known;
        } catch (SystemException e) {
            throw new SQLException("the second-level cache cannot find the JTA transaction of this statement", e);
        }
    }

    private static boolean isOpen(Transaction transaction) throws SystemException {
        int status = transaction.getStatus();
        return status == Status.STATUS_ACTIVE
                || status == Status.STATUS_MARKED_ROLLBACK
                || status == Status.STATUS_PREPARING;
    }

    private void register(JtaPlatform platform, Subscriber subscriber) throws SystemException {
        try {
            platform.registerSynchronization(this);
        } catch (RuntimeException _) {
            isCompleting = transaction.getStatus() != Status.STATUS_MARKED_ROLLBACK;
            pollUntilEnd(subscriber);
        }
    }

    /** A transaction accepts no synchronization once it is marked for rollback or runs its interposed ones, but it still accepts statements. */
    private void pollUntilEnd(Subscriber subscriber) {
        var _ = subscriber
                .store()
                .runLater(
                        () -> {
                            try {
                                switch (transaction.getStatus()) {
                                    case Status.STATUS_COMMITTED,
                                            Status.STATUS_ROLLEDBACK,
                                            Status.STATUS_NO_TRANSACTION ->
                                        afterCompletion(Status.STATUS_NO_TRANSACTION);
                                    case Status.STATUS_UNKNOWN -> afterCompletion(Status.STATUS_UNKNOWN);
                                    default -> pollUntilEnd(subscriber);
                                }
                            } catch (SystemException e) {
                                afterCompletion(Status.STATUS_UNKNOWN);
                            }
                        },
                        POLL_INTERVAL);
    }

    /** Precedes an execution. One that follows {@link #beforeCompletion}, such as a late flush, is locked at once. */
    synchronized void add(WriteSet execution) throws SQLException {
        if (!hasEnded) {
            writes.addAll(execution);
            writes.hide(null);
            if (isCompleting) {
                lock(execution);
            }
        }
    }

    /** Follows any write, because it may have used a cascade or trigger that only a later catalog has. */
    synchronized void onWrite(Subscriber subscriber, long catalogVersion) throws SQLException {
        catalogVersions.merge(subscriber, catalogVersion, Math::min);
        if (isCompleting) {
            addUnplannedWrites();
        }
    }

    private void addUnplannedWrites() throws SQLException {
        for (Subscriber subscriber : List.copyOf(catalogVersions.keySet())) {
            if (subscriber.check() instanceof DatabaseCheck check
                    && !catalogVersions.remove(subscriber, check.catalogVersion())) {
                catalogVersions.remove(subscriber);
                WriteSet everything = new WriteSet();
                everything.add(subscriber, subscriber.anything(), null, new Parameters());
                add(everything);
            }
        }
    }

    /** Returns the changes so far, for a statement that may commit them. */
    WriteSet writes() {
        return writes;
    }

    private void lock(WriteSet some) throws SQLException {
        HeldLocks held = HeldLocks.acquire(some, true);
        locks.add(held);
        held.writeOutboxInJta();
    }

    @Override
    public synchronized void beforeCompletion() {
        isCompleting = true;
        try {
            if (transaction.getStatus() != Status.STATUS_MARKED_ROLLBACK) {
                lock(writes);
                addUnplannedWrites();
            }
        } catch (SQLException | SystemException e) {
            throw e.getCause() instanceof CacheException refusal ? refusal : new CacheException(e);
        }
    }

    @Override
    public synchronized void afterCompletion(int status) {
        hasEnded = true;
        OPEN.remove(transaction);
        try {
            boolean isUnknown = status == Status.STATUS_UNKNOWN;
            locks.forEach(each -> each.release(isUnknown));
        } finally {
            writes.end();
        }
    }
}
