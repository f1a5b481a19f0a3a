package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.raft.jdbc.NarayanaCommits;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.jspecify.annotations.Nullable;

/**
 * A database transaction and the sessions in it: either a session and those that share its connection, or all sessions
 * of a factory in one JTA transaction. Each session can read the others' flushed changes, which must not be cached, and
 * its view of the database may be as old as the first session's.
 *
 * @param <S> the per-session state
 */
public final class SharedTransaction<S> {
    private long began;
    private final long beganNanos = System.nanoTime();

    /** Copied on write. A JTA timeout completes a transaction on another thread. */
    private volatile List<S> changed = List.of();

    private int keys;
    private volatile boolean mayHaveCommitted;
    private @Nullable Transaction jta;

    SharedTransaction(long began) {
        this.began = began;
    }

    long startTimestamp() {
        return began;
    }

    /** Only for a transaction outside JTA that has read nothing yet. */
    void advanceStart(long timestamp) {
        began = Math.max(began, timestamp);
    }

    long startNanos() {
        return beganNanos;
    }

    /** Notes a statement that may commit the changes so far. */
    void recordPossibleCommit() {
        mayHaveCommitted = true;
    }

    boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /** Returns whether this is a JTA transaction that is completing now, and a resource has not answered its commit. It may still count as committed. */
    boolean hasUnansweredCommit() {
        return jta != null && NarayanaCommits.isOutcomeUnknown(jta);
    }

    /** Returns whether this is a JTA transaction whose manager reports an unknown outcome. */
    boolean hasUnknownStatus() {
        try {
            return jta != null && jta.getStatus() == Status.STATUS_UNKNOWN;
        } catch (SystemException | RuntimeException e) {
            return true;
        }
    }

    /** Returns the number of keys that all sessions have locked. */
    int addKeys(int difference) {
        keys += difference;
        return keys;
    }

    /** Registers a session that has uncommitted changes. */
    void addWriter(S session) {
        if (!changed.contains(session)) {
            update(all -> all.add(session));
        }
    }

    void removeWriter(S session) {
        update(all -> all.remove(session));
    }

    private synchronized void update(Consumer<List<S>> change) {
        List<S> copy = new ArrayList<>(changed);
        change.accept(copy);
        changed = List.copyOf(copy);
    }

    /** Returns the first session with changes that matches the predicate, or null. */
    @Nullable
    S findWriter(Predicate<S> predicate) {
        return changed.stream().filter(predicate).findFirst().orElse(null);
    }

    List<S> writers() {
        return changed;
    }

    boolean hasWriters() {
        return !changed.isEmpty();
    }

    /** Tracks the active JTA transactions by identifier. */
    public static final class JtaRegistry<S> {
        private final Map<Object, SharedTransaction<S>> running = new ConcurrentHashMap<>();

        /** Returns the transaction that a session joins now: this thread's JTA transaction, or else a new one. */
        SharedTransaction<S> join(SharedSessionContractImplementor session, LongSupplier now) {
            ServiceRegistryImplementor services = session.getFactory().getServiceRegistry();
            SharedTransaction<S> own = new SharedTransaction<>(now.getAsLong());
            if (!SessionInternals.usesJta(session)) {
                return own;
            }
            JtaPlatform platform = services.requireService(JtaPlatform.class);
            try {
                Transaction transaction = current(platform);
                if (transaction == null) {
                    return own;
                }
                own.jta = transaction;
                Object id = platform.getTransactionIdentifier(transaction);
                SharedTransaction<S> first = running.putIfAbsent(id, own);
                if (first != null) {
                    return first;
                }
                removeOnCompletion(transaction, id);
                return own;
            } catch (SystemException e) {
                throw new CacheException("cannot get the session's JTA transaction: " + e.getMessage(), e);
            }
        }

        private static @Nullable Transaction current(JtaPlatform platform) throws SystemException {
            TransactionManager manager = platform.retrieveTransactionManager();
            return manager == null ? null : manager.getTransaction();
        }

        private void removeOnCompletion(Transaction transaction, Object id) throws SystemException {
            try {
                transaction.registerSynchronization(new Synchronization() {
                    @Override
                    public void beforeCompletion() {
                        // Hibernate notifies each session
                    }

                    @Override
                    public void afterCompletion(int status) {
                        running.remove(id);
                    }
                });
            } catch (RollbackException | IllegalStateException e) {
                running.remove(id); // already completing, so later changes will not be committed
            }
        }
    }
}
