package io.concordcache.raft.store.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps all near caches of a store within one byte limit. The largest cache is shrunk first, so busy caches converge on
 * equal shares. The weight of an idle cache doubles with each generation in which it is unused, so a single busy cache
 * can take the whole limit. Thread-safe.
 */
public final class NearCachePool {
    /** A trim frees this fraction of the limit in addition, so that not every insertion needs one. */
    private static final int SLACK_DIVISOR = 64;

    /** A generation ends when this fraction of the limit has been evicted. */
    private static final int GENERATION_DIVISOR = 4;

    private static final int MAX_DOUBLINGS = 64;

    /** A near cache in the pool. It reports each change of its size to {@link NearCachePool#add}. */
    public interface Participant {
        /** Returns its estimated heap use in bytes. */
        long bytes();

        /** Returns the {@link NearCachePool#generation} of its last use. */
        int lastUsed();

        /** Evicts its coldest entries until about this many bytes are freed, or it is empty; returns the bytes freed. */
        long evict(long bytes);
    }

    private final LongSupplier limit;
    private final List<Participant> caches = new CopyOnWriteArrayList<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int generation;

    /** Guarded by this. */
    private long evictedInGeneration;

    /** Creates a pool whose limit in bytes may change at any time; call {@link #trim} after lowering it. */
    public NearCachePool(LongSupplier limit) {
        this.limit = limit;
    }

    /** Adds a cache, which stays reachable until it is unregistered. */
    public void register(Participant cache) {
        caches.add(cache);
    }

    /** Removes a cache. */
    public void unregister(Participant cache) {
        caches.remove(cache);
    }

    /** Returns the current limit in bytes. */
    public long limit() {
        return limit.getAsLong();
    }

    /** Returns the bytes used by all caches. */
    public long bytes() {
        return bytes.get();
    }

    /** Adds to the byte count; a negative delta releases bytes. Does not block. */
    public void add(long delta) {
        bytes.addAndGet(delta);
    }

    /** Returns a logical clock that advances with evictions. */
    public int generation() {
        return generation;
    }

    /** Evicts on the calling thread until the limit holds. The caller must hold no lock of a cache. */
    public void trim() {
        long used = bytes.get();
        if (used > 0 && used > limit()) {
            evictExcess();
        }
    }

    /** Empties all caches. The caller must hold no lock of a cache. */
    public void clear() {
        for (Participant cache : caches) {
            var _ = cache.evict(Long.MAX_VALUE);
        }
    }

    private synchronized void evictExcess() {
        long max = limit();
        long slack = max / SLACK_DIVISOR;
        long excess = bytes.get() - max;
        for (long due = excess > 0 ? excess + slack : 0; due > 0; ) {
            long freed = evictFromLargest(Math.min(due, Math.max(2 * slack, due / SLACK_DIVISOR) + 1));
            if (freed == 0) {
                return;
            }
            due -= freed;
            evictedInGeneration += freed;
            if (evictedInGeneration > max / GENERATION_DIVISOR) {
                evictedInGeneration = 0;
                int current = generation;
                generation = current + 1;
            }
        }
    }

    private long evictFromLargest(long wanted) {
        Participant victim = null;
        double largest = 0;
        for (Participant cache : caches) {
            int idle = Math.max(0, Math.min(MAX_DOUBLINGS, generation - cache.lastUsed() - 1));
            double weight = Math.scalb((double) cache.bytes(), idle);
            if (weight > largest) {
                largest = weight;
                victim = cache;
            }
        }
        return victim == null ? 0 : victim.evict(wanted);
    }
}
