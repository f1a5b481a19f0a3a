package io.concordcache.hibernate.region;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.NearCachePool;

/**
 * Remembers the hashes of the values that a client has loaded into one region. A client has no replica to check, so
 * minimal puts rely on them. They are hints and never serve a read: a wrong one costs a put or a miss. Thread-safe.
 */
final class SentLoadTracker implements AutoCloseable {
    private final NearCacheMap<Bytes, Integer> hashes;

    SentLoadTracker(NearCachePool pool, long maxEntries) {
        hashes = new NearCacheMap<>(
                pool,
                maxEntries,
                (key, hash) -> JvmHeap.layout().bytes(key.length()) + HeapEstimator.shallow(Integer.class));
    }

    void add(Bytes key, Bytes value) {
        hashes.put(key, value.hashCode());
    }

    boolean contains(Bytes key, Bytes value) {
        Integer hash = hashes.get(key);
        return hash != null && hash == value.hashCode();
    }

    void remove(Bytes key) {
        hashes.remove(key);
    }

    void clear() {
        hashes.clear();
    }

    @Override
    public void close() {
        hashes.close();
    }
}
