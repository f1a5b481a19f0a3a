package io.concordcache.hibernate.access;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Stamp;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evicts an entry whose row has a lower version, as after a failover or a restore of the database. An old snapshot and a lagging replica show lower
 * versions too, so the entry must have been older than any lag when the loading transaction began. Thread-safe.
 */
final class LostCommitEvictor {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** They share one thread with the retries of unlocks. */
    private static final int MAX_BLOCKING_READS = 16;

    /**
     * A load from a database that is not known to be a replica.
     *
     * @param began the timestamp of its transaction, which on an idle store is much older than the transaction
     * @param isNewer tests whether a stored value has a higher version than the loaded row
     * @param evictParts evicts the collections and query results that the row's version covers
     */
    record Load(Bytes key, long began, long beganNanos, Predicate<Bytes> isNewer, Runnable evictParts) {}

    private final BaseRegion region;
    private final Semaphore blockingReads = new Semaphore(MAX_BLOCKING_READS);

    LostCommitEvictor(BaseRegion region) {
        this.region = region;
    }

    /** Follows a load that is older than this node's copy of the entry. Waits up to the read deadline. */
    void onLowerVersion(Load load) {
        Entry entry = region.entry(load.key);
        if (entry == null) {
            return;
        }
        if (!isOld(entry, load, storeMillis()) && isOld(entry, load, System.currentTimeMillis())) {
            region.writer().advanceClock(); // the local clock may be wrong, and the store's advances only with a write
        }
        if (isOld(entry, load, storeMillis())) {
            var _ = evictIfNewer(entry, load);
        }
    }

    /** Follows a load that the store has refused at this timestamp, which is all that a client without a copy learns. Does not block. */
    CompletableFuture<Void> onRefusal(Load load, long stamp) {
        if (region.reader().isLocal(load.key)) {
            return DONE;
        }
        return read(load.key)
                .thenCompose(entry -> entry != null && isOld(entry, load, Stamp.millis(stamp))
                        ? DONE.thenComposeAsync(none -> evictIfNewer(entry, load), store()::runLater)
                        : DONE);
    }

    private CompletableFuture<@Nullable Entry> read(Bytes key) {
        CompletableFuture<List<@Nullable Entry>> entries = region.reader().prefetch(List.of(key));
        if (entries != null) {
            return entries.<@Nullable Entry>thenApply(found -> found.get(0));
        }
        if (!blockingReads.tryAcquire()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.<@Nullable Entry>supplyAsync(
                        () -> region.reader().entry(key), store()::runLater)
                .whenComplete((entry, failure) -> blockingReads.release());
    }

    private boolean isOld(Entry entry, Load load, long nowMillis) {
        long beganMillis = nowMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - load.beganNanos);
        return Math.max(beganMillis, Stamp.millis(load.began)) - Stamp.millis(entry.version())
                > store().locks().versionFloorMillis();
    }

    /** Evicts only this very entry, because that of a later commit keeps its version floor in force. */
    private CompletableFuture<Void> evictIfNewer(Entry entry, Load load) {
        if (!load.isNewer.test(entry.value())) {
            return DONE;
        }
        region.context()
                .warnOnce("The database has an older version of a row than region " + region.getName()
                        + ", so the entry is evicted. After a failover or a restore, evict all regions (see docs/stale-reads.md). If the row came from a replica, raise "
                        + RegionSettings.PREFIX + "replica-lag");
        load.evictParts.run();
        return region.writer().evictVersion(load.key, entry.version());
    }

    private long storeMillis() {
        return Stamp.millis(store().now());
    }

    private StoreConnection store() {
        return region.context().store();
    }
}
