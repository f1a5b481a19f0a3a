package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Asks the store for the keys of one open region, and for its bounds, which others can alter. Thread-safe. */
final class RegionInspector {
    record Contents(RegionBounds bounds, Set<Bytes> keys) {}

    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final StoreConnection store;
    private final RegionHandle region;
    private final @Nullable Duration readTimeout;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile long refreshedNanos = System.nanoTime() - CHECK_INTERVAL_NANOS;
    private volatile RegionBounds bounds;

    RegionInspector(RegionContext context, RegionHandle region, RegionBounds bounds) {
        this.store = context.store();
        this.readTimeout = context.settings().readTimeout();
        this.region = region;
        this.bounds = bounds;
    }

    /** Returns the bounds as of the last request. */
    RegionBounds bounds() {
        return bounds;
    }

    /** Updates the {@link #bounds} in the background, at most once a second. Notices bounds that were raised for a read. */
    void refreshLater() {
        refreshIfOlderThan(REFRESH_INTERVAL_NANOS);
    }

    /** As {@link #refreshLater}, at most once a minute. Notices bounds that were lowered. */
    void checkBounds() {
        refreshIfOlderThan(CHECK_INTERVAL_NANOS);
    }

    private void refreshIfOlderThan(long nanos) {
        if (System.nanoTime() - refreshedNanos >= nanos && !store.isSlow() && isRefreshing.compareAndSet(false, true)) {
            refreshedNanos = System.nanoTime();
            inOwnThread(() -> {
                try {
                    var _ = store.read(region, this::refresh);
                } finally {
                    isRefreshing.set(false);
                }
            });
        }
    }

    /** The connection's background thread must stay free for unlocks. */
    private static void inOwnThread(Runnable task) {
        StoreThreads.daemon("concord-region-inspector").newThread(task).start();
    }

    private RegionBounds refresh() {
        CacheInfo now = store.store().cache(region.cacheName());
        if (now != null) {
            bounds = RegionBounds.of(now.definition());
        }
        return bounds;
    }

    /**
     * Adds the region's keys to a set, by a linearizable read. Waits for that within the read timeout; a listing that takes longer
     * continues, and does not count as a sign of a slow store.
     *
     * @return completes with null after a failure
     */
    CompletableFuture<@Nullable Contents> list(Set<Bytes> keys) {
        Duration timeout = readTimeout;
        if (timeout == null || !store.store().isClustered()) {
            return CompletableFuture.<@Nullable Contents>completedFuture(listNow(keys));
        }
        if (store.isSlow()) {
            return CompletableFuture.<@Nullable Contents>completedFuture(null);
        }
        CompletableFuture<@Nullable Contents> listing =
                CompletableFuture.<@Nullable Contents>supplyAsync(() -> listNow(keys), RegionInspector::inOwnThread);
        var _ = BestEffort.await(
                listing, timeout.equals(ReadDeadline.ADAPTIVE) ? ReadDeadline.MIN_ADAPTIVE_MILLIS : timeout.toMillis());
        return listing;
    }

    private @Nullable Contents listNow(Set<Bytes> keys) {
        return store.read(region, () -> {
            RegionBounds current = refresh();
            store.store().keys(region.cacheId(), ReadLevel.LINEARIZABLE).forEachRemaining(keys::add);
            return new Contents(current, keys);
        });
    }
}
