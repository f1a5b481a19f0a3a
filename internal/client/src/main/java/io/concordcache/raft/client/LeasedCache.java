package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.store.memory.NearCachePool;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The leased near cache of one cache, which all its readers share, and the reads that fill and revalidate it. Thread-safe. */
final class LeasedCache {
    // The most unverified entries that one read revalidates besides its own keys
    private static final int MAX_REVALIDATED_KEYS = 8192;
    private static final int MAX_REVALIDATED_BYTES = 512 << 10;

    /** With this many revalidations in flight, written values stay unverified until they are read. */
    private static final int MAX_REVALIDATIONS = 32;

    private record Revalidation(Set<Bytes> keys, CompletableFuture<?> done) {}

    private final long cacheId;
    private final ClientLease lease;
    private final ReadBatcher batcher;
    private final NearCacheMap<Bytes, LeasedNearCache.CachedRead<Entry>> map;
    private final LeasedNearCache.CacheView<Entry> view;
    private final Map<LeasedRead, Revalidation> revalidations = new ConcurrentHashMap<>();

    LeasedCache(long cacheId, long maxEntries, NearCachePool pool, ClientLease lease, ReadBatcher batcher) {
        this.cacheId = cacheId;
        this.lease = lease;
        this.batcher = batcher;
        this.map =
                new NearCacheMap<>(pool, maxEntries, (key, copy) -> HeapEstimator.ofNearCacheEntry(key, copy.entry()));
        this.view = lease.nearCache().open(cacheId, map);
    }

    long cacheId() {
        return cacheId;
    }

    LeasedNearCache.CacheView<Entry> view() {
        return view;
    }

    /** Returns the entry that may serve a read now, or null, and keeps the lease alive. The caller checks its TTL. */
    LeasedNearCache.@Nullable CachedRead<Entry> get(Bytes key) {
        long now = LeaseClock.nanos();
        lease.onRead(now);
        return view.get(key, now);
    }

    /** As {@link #get}, for all keys at one instant. */
    @Nullable
    List<LeasedNearCache.CachedRead<Entry>> getAll(List<Bytes> keys) {
        lease.onRead(LeaseClock.nanos());
        return view.getAll(keys, LeaseClock::nanos);
    }

    /** See {@link ClientLease#acquire}. */
    CompletableFuture<?> acquireLease() {
        return lease.acquire();
    }

    /** Completes after the requests in flight that may spare a read of these keys, or allow caching its result. */
    CompletableFuture<Void> prepare(List<Bytes> keys) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        CompletableFuture<?> leased = lease.acquire();
        if (keys.stream().allMatch(key -> map.peek(key) != null)) {
            awaited.add(leased);
            revalidations.values().forEach(revalidation -> {
                if (keys.stream().anyMatch(revalidation.keys::contains)) {
                    awaited.add(revalidation.done);
                }
            });
        } else if (lease.nearCache().leaseNumber() == SubLeaseGrant.NO_LEASE) {
            awaited.add(leased);
        }
        return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Reads keys from the member in one attempt, and caches the results. If the near cache has some of them, other unverified entries
     * are revalidated too. The future yields null if the attempt fails.
     */
    CompletableFuture<@Nullable List<@Nullable Entry>> read(List<Bytes> keys) {
        List<Bytes> others = keys.stream().anyMatch(key -> map.peek(key) != null) ? nextUnverifiedValues() : List.of();
        return read(
                others.isEmpty()
                        ? keys
                        : Stream.concat(keys.stream(), others.stream()).toList(),
                keys.size());
    }

    /** Drops the unverified misses. Each clear leaves one for every entry, and every later clear would have them all read again. */
    private List<Bytes> nextUnverifiedValues() {
        List<Bytes> keys = new ArrayList<>();
        for (Bytes key : view.nextUnverified(MAX_REVALIDATED_KEYS, MAX_REVALIDATED_BYTES)) {
            LeasedNearCache.CachedRead<Entry> copy = view.peek(key);
            if (copy != null && copy.entry() == null) {
                view.discard(key, copy);
            } else {
                keys.add(key);
            }
        }
        return keys;
    }

    private CompletableFuture<@Nullable List<@Nullable Entry>> read(List<Bytes> keys, int wanted) {
        LeasedRead read = new LeasedRead(cacheId, view, keys, wanted, view::begin);
        CompletableFuture<@Nullable List<@Nullable Entry>> entries =
                batcher.submit(read.request()).<@Nullable List<@Nullable Entry>>thenApply(read::complete);
        if (wanted < keys.size()) {
            revalidations.put(read, new Revalidation(new HashSet<>(keys), entries));
            var _ = entries.whenComplete((found, failure) -> {
                revalidations.remove(read);
                if (found == null) {
                    view.rescan();
                }
            });
        }
        return entries;
    }

    /** Revalidates the entries of these keys in the background. */
    void revalidate(List<Bytes> keys) {
        if (!keys.isEmpty() && revalidations.size() < MAX_REVALIDATIONS) {
            var _ = read(keys, 0);
        }
    }

    /** Revalidates entries with the read that the member has made after their write. */
    void revalidated(Request.ConditionalRead sent, long sequence, @Nullable ReadResult result) {
        var _ = new LeasedRead(cacheId, view, sent.keys(), 0, key -> view.beginAfter(key, sent.lease(), sequence))
                .complete(result);
    }

    void resize(long maxEntries) {
        map.resize(maxEntries);
    }

    void close() {
        lease.nearCache().close(cacheId);
        map.close();
    }
}
