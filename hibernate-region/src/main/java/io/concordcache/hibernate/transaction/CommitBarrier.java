package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import jakarta.transaction.Synchronization;
import java.util.LinkedHashSet;
import java.util.Set;
import org.hibernate.SessionEventListener;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.hibernate.event.spi.EventSource;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets stateless and child sessions postpone their locks until the commit of a connection's transaction. It is open only while that commit is
 * certain to pass it. Confined to the session's thread.
 */
final class CommitBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(CommitBarrier.class);

    private final SharedSessionContractImplementor owner;
    private final CommitTracker commits;
    private @Nullable Set<Runnable> postponed;
    private boolean isOpen;
    private boolean isObserving;

    CommitBarrier(SharedSessionContractImplementor owner, CommitTracker commits) {
        this.owner = owner;
        this.commits = commits;
    }

    /** A stateless session does not announce its commit. It is observed from the start, because a first write may follow the commit's callbacks. */
    void onJoin() {
        if (!(owner instanceof EventSource)) {
            if (SessionInternals.usesJta(owner)) {
                observeJta();
            } else if (!isObserving) {
                isObserving = true;
                observeResourceLocal();
            }
        }
        isOpen = true;
    }

    private void observeJta() {
        owner.getFactory()
                .getServiceRegistry()
                .requireService(JtaPlatform.class)
                .registerSynchronization(new Synchronization() {
                    @Override
                    public void beforeCompletion() {
                        close();
                    }

                    @Override
                    public void afterCompletion(int status) {
                        // may run on another thread; the connection resets the barrier
                    }
                });
    }

    private void observeResourceLocal() {
        owner.getTransactionCoordinator().addObserver(new TransactionObserver() {
            @Override
            public void afterBegin() {
                // follows onJoin
            }

            @Override
            public void beforeCompletion() {
                close();
                commits.beforeCommit();
            }

            @Override
            public void afterCompletion(boolean successful, boolean delayed) {
                reset();
            }
        });
        owner.getEventListenerManager().addListener(new SessionEventListener() {
            @Override
            public void end() {
                try {
                    close(); // some pools and drivers commit what was left open
                } catch (CacheException e) {
                    LOG.warn("A session was closed within its transaction, and its changes could not be locked", e);
                }
            }
        });
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Returns a session on the connection that is certain to be open at the commit, or null. */
    @Nullable
    SharedSessionContractImplementor committer() {
        return SessionInternals.usesJta(owner) ? null : owner;
    }

    /** @param locking is idempotent */
    void postpone(Runnable locking) {
        if (postponed == null) {
            postponed = new LinkedHashSet<>();
        }
        postponed.add(locking);
    }

    /**
     * Acquires the postponed locks, because a commit may follow.
     *
     * @throws CacheException if the transaction must not commit; the next call tries again
     */
    void close() {
        isOpen = false;
        if (postponed != null) {
            postponed.forEach(Runnable::run);
        }
        postponed = null;
    }

    void reset() {
        isOpen = false;
        postponed = null;
    }
}
