package io.concordcache.hibernate.change;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import org.jspecify.annotations.Nullable;

/** Publishes the state of a {@link ChangePoller} in a store's metrics and health, until it is closed. Thread-safe. */
public final class ChangeMetrics implements AutoCloseable {
    private CacheStore.@Nullable Subscription registration;

    /** Must be called at most once. */
    public synchronized void register(CacheStore store, ChangePoller poller) {
        registration = store.sqlChanges()
                .add(() -> new SqlChangeStatus(
                        poller.lagMillis(), poller.backlog(), poller.unwatchedTables(), poller.problem()));
    }

    @Override
    public synchronized void close() {
        if (registration != null) {
            registration.close();
            registration = null;
        }
    }
}
