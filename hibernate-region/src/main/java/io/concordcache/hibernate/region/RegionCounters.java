package io.concordcache.hibernate.region;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts how a region's lookups were served and how long its callers waited for the store. Thread-safe. */
public final class RegionCounters implements AutoCloseable {
    private final LongAdder localHits = new LongAdder();
    private final LongAdder remoteHits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder waits = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();

    private CacheStore.@Nullable Subscription registration;

    /** Counts a value that was found in this JVM. */
    public void localHit() {
        localHits.increment();
    }

    /** Counts a value that was fetched from a server. */
    public void remoteHit() {
        remoteHits.increment();
    }

    /** Counts a lookup that found no usable value. */
    public void miss() {
        misses.increment();
    }

    /** Counts one awaited round trip, for any number of keys. */
    public void waited(long nanos) {
        waits.increment();
        waitedNanos.add(Math.max(0, nanos));
    }

    public long localHits() {
        return localHits.sum();
    }

    public long remoteHits() {
        return remoteHits.sum();
    }

    public long misses() {
        return misses.sum();
    }

    public long waits() {
        return waits.sum();
    }

    public long waitedNanos() {
        return waitedNanos.sum();
    }

    /** Publishes the counts in the store's metrics, unless they are already published. */
    public synchronized void register(CacheStore store, String cacheName) {
        if (registration == null) {
            registration = store.countUse(
                    cacheName,
                    () -> new CacheUse(new RegionUse(localHits(), remoteHits(), misses(), waits(), waitedNanos())));
        }
    }

    /** Ends the registration. The store keeps the final counts. */
    @Override
    public synchronized void close() {
        if (registration != null) {
            registration.close();
            registration = null;
        }
    }
}
