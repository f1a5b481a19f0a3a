package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;

/** The routing state of one partitioned cache in a {@link RoutingStore}. Thread-safe. */
final class PartitionedCache {
    final SlotRouter router;
    final RoutedReads reads;
    final RoutedWrites writes;
    private final LoadStampHistory stamps;
    private final Set<MergedFeed> feeds = new CopyOnWriteArraySet<>();

    /** As the home shard last listed it. */
    volatile CacheInfo info;

    private volatile boolean used;

    PartitionedCache(CacheInfo info, ShardDirectory directory, LoadStampHistory stamps) {
        this.info = info;
        this.router = new SlotRouter(directory, info.id(), info.definition().name());
        this.stamps = stamps;
        this.reads = new RoutedReads(router);
        this.writes = new RoutedWrites(router);
    }

    void markUsed() {
        if (!used) {
            used = true;
        }
    }

    /** Returns whether the cache exists, and the application has done more than list it. */
    boolean isInUse() {
        return used && !router.isDestroyed();
    }

    /** Follows the shards' latest states. Does not block. */
    void update() {
        router.update();
        feeds.forEach(MergedFeed::followShards);
    }

    /** As {@link CacheStore#submit(Command)}. */
    CompletableFuture<List<Outcome>> submit(Command command) {
        return writes.submit(command, stamps).thenCompose(outcomes -> {
            CompletableFuture<List<Outcome>> done = CompletableFuture.completedFuture(outcomes);
            for (MergedFeed feed : feeds) {
                CompletableFuture<Void> delivered = feed.delivered(command);
                if (!delivered.isDone() || delivered.isCompletedExceptionally()) {
                    done = done.thenCombine(delivered, (same, none) -> same);
                }
            }
            return done;
        });
    }

    /** As {@link CacheStore#subscribe}. */
    CacheStore.Subscription subscribe(ChangeListener listener) {
        MergedFeed feed = new MergedFeed(router, listener, feeds::remove);
        feeds.add(feed);
        try {
            feed.open();
        } catch (RuntimeException e) {
            feed.close();
            throw e;
        }
        return feed;
    }
}
