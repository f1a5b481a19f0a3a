package io.concordcache.hibernate.outbox;

import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Measures how long the store has not responded, long before its circuit breaker opens. Only availability depends on it. Thread-safe. */
final class StoreProbe {
    private final CacheStore store;

    /** When the oldest probe without a response began, so that a pause of this process between two probes is no silence. */
    private volatile @Nullable Long waitingSinceNanos;

    StoreProbe(CacheStore store) {
        this.store = store;
    }

    /** Sends one probe, and waits up to the operation timeout. Only one thread may call this. */
    void run() {
        if (waitingSinceNanos == null) {
            waitingSinceNanos = System.nanoTime();
        }
        try {
            store.checkLinearizableRead(store.operationTimeout());
            waitingSinceNanos = null;
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(StoreProbe.class).debug("The store has not responded to a probe", e);
        }
    }

    boolean isSilentFor(Duration time) {
        Long since = waitingSinceNanos;
        return store.outage() != null || (since != null && System.nanoTime() - since >= time.toNanos());
    }
}
