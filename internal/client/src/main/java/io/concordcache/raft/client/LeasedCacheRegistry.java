package io.concordcache.raft.client;

import io.concordcache.raft.store.memory.NearCachePool;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The leased near caches of a client, each of which exists while it has a reader. Thread-safe. */
final class LeasedCacheRegistry {
    private record Shared(LeasedCache cache, int readers) {}

    private final ClientLease lease;
    private final ReadBatcher batcher;
    private final NearCachePool pool;
    private final Map<Long, Shared> caches = new ConcurrentHashMap<>();

    LeasedCacheRegistry(ClientLease lease, ReadBatcher batcher, NearCachePool pool) {
        this.lease = lease;
        this.batcher = batcher;
        this.pool = pool;
    }

    /** Adds a reader, which must call {@link #close}. The first one determines the bound. */
    synchronized LeasedCache open(long cacheId, long maxEntries) {
        Shared known = caches.get(cacheId);
        Shared next = known == null
                ? new Shared(new LeasedCache(cacheId, maxEntries, pool, lease, batcher), 1)
                : new Shared(known.cache, known.readers + 1);
        caches.put(cacheId, next);
        return next.cache;
    }

    @Nullable
    LeasedCache find(long cacheId) {
        Shared known = caches.get(cacheId);
        return known == null ? null : known.cache;
    }

    synchronized void close(long cacheId) {
        Shared known = Objects.requireNonNull(caches.get(cacheId));
        if (known.readers > 1) {
            caches.put(cacheId, new Shared(known.cache, known.readers - 1));
        } else {
            caches.remove(cacheId);
            known.cache.close();
        }
    }
}
