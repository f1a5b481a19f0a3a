package io.concordcache.raft.near;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.NearCachePool;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The map of a near cache: bounded by its own number of entries, and by bytes together with the other maps of a {@link
 * NearCachePool}. It may drop any entry at any time. A write may evict from any map of the pool, on the calling thread; a read takes
 * no lock. Its views are read-only, and the conditional writes other than {@link #compute} and {@link #remove(Object, Object)} are
 * not supported. Internal. Thread-safe.
 *
 * @param <K> a key
 * @param <V> a value
 */
public final class NearCacheMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V>, AutoCloseable {
    /** The size of the frequency sketch per entry. */
    private static final int SKETCH_BYTES = 8;

    private final NearCachePool pool;
    private final ToLongBiFunction<K, V> weigher;
    private final Cache<K, V> cache;
    private final ConcurrentMap<K, V> map;
    private final Policy<K, V> policy;
    private final AtomicLong bytes = new AtomicLong();
    private final Evictable evictable = new Evictable();
    private volatile int lastUsed;
    private volatile boolean registered;
    private volatile boolean closed;

    /**
     * Creates an empty map. Once it has held an entry it must be closed.
     *
     * @param weigher the heap bytes of a key and its value; cheap, and always the same for the same pair
     */
    public NearCacheMap(NearCachePool pool, long maxEntries, ToLongBiFunction<K, V> weigher) {
        this.pool = pool;
        this.weigher = weigher;
        this.cache = Caffeine.newBuilder()
                .maximumSize(maxEntries)
                .executor(Runnable::run)
                .<K, V>removalListener(this::removed)
                .build();
        this.map = cache.asMap();
        this.policy = cache.policy();
    }

    /** Includes the nodes of the hash table and of the eviction policy. */
    private long cost(K key, V value) {
        HeapLayout layout = JvmHeap.layout();
        return weigher.applyAsLong(key, value)
                + layout.object(3, Integer.BYTES)
                + layout.object(4, Integer.BYTES)
                + 2L * layout.referenceBytes()
                + SKETCH_BYTES;
    }

    private void count(long delta) {
        bytes.addAndGet(delta);
        pool.add(delta);
    }

    private void removed(@Nullable K key, @Nullable V value, RemovalCause cause) {
        count(-cost(Objects.requireNonNull(key), Objects.requireNonNull(value)));
    }

    private void used() {
        int now = pool.generation();
        if (lastUsed != now) {
            lastUsed = now;
        }
    }

    @Override
    public @Nullable V get(Object key) {
        used();
        return map.get(key);
    }

    /** As {@link #get}, but much faster, because it does not count as a use. */
    public @Nullable V peek(K key) {
        return policy.getIfPresentQuietly(key);
    }

    @Override
    public @Nullable V put(K key, V value) {
        V before = peek(key);
        var _ = compute(key, (same, present) -> value);
        return before;
    }

    /** Locks the key while the function runs. A value that is larger than the whole limit is not kept, and removes the old one. */
    @Override
    @SuppressWarnings("ReferenceEquality") // as Caffeine, which reports no removal if the instance stays
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        if (!registered) {
            register();
        }
        V result = map.compute(key, (same, present) -> {
            V next = function.apply(same, present);
            return next == null || next == present ? next : admitted(same, next);
        });
        if (closed) {
            cache.invalidate(key);
        }
        used();
        pool.trim();
        return result;
    }

    private @Nullable V admitted(K key, V value) {
        long cost = cost(key, value);
        if (cost > pool.limit()) {
            return null;
        }
        count(cost);
        return value;
    }

    private synchronized void register() {
        if (!registered && !closed) {
            pool.register(evictable);
        }
        registered = true;
    }

    @Override
    public @Nullable V remove(Object key) {
        return map.remove(key);
    }

    @Override
    public boolean remove(Object key, Object value) {
        return map.remove(key, value);
    }

    @Override
    public V putIfAbsent(K key, V value) {
        throw new UnsupportedOperationException("use compute");
    }

    @Override
    public V replace(K key, V value) {
        throw new UnsupportedOperationException("use compute");
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        throw new UnsupportedOperationException("use compute");
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return Collections.unmodifiableMap(map).entrySet();
    }

    /** Evicts the entries over the entry bound before counting. */
    @Override
    public int size() {
        cache.cleanUp();
        return map.size();
    }

    @Override
    public void clear() {
        cache.invalidateAll();
    }

    /** Changes the entry bound. */
    public void resize(long maxEntries) {
        synchronized (evictable) { // which changes the bound temporarily
            policy.eviction().orElseThrow().setMaximum(maxEntries);
        }
    }

    /** Frees all entries, and keeps none from now on. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            pool.unregister(evictable);
        }
        clear();
    }

    private final class Evictable implements NearCachePool.Participant {
        private volatile boolean tracksReads;

        @Override
        public long bytes() {
            return bytes.get();
        }

        @Override
        public int lastUsed() {
            return lastUsed;
        }

        @Override
        public long evict(long wanted) {
            if (!tracksReads) {
                trackReads();
            }
            List<K> victims = new ArrayList<>();
            long freed = policy.eviction().orElseThrow().coldest(coldestFirst -> {
                long chosen = 0;
                for (Iterator<Policy.CacheEntry<K, V>> each = coldestFirst.iterator();
                        chosen < wanted && each.hasNext(); ) {
                    Policy.CacheEntry<K, V> entry = each.next();
                    victims.add(entry.getKey());
                    chosen += cost(entry.getKey(), entry.getValue());
                }
                return chosen;
            });
            cache.invalidateAll(victims);
            return freed;
        }

        /** Caffeine ignores reads until a cache has once been half full, which it may never be under the byte limit. */
        private synchronized void trackReads() {
            Policy.Eviction<K, V> eviction = policy.eviction().orElseThrow();
            long maxEntries = eviction.getMaximum();
            long size = size();
            if (size > 0) {
                eviction.setMaximum(Math.min(maxEntries, 2 * size));
                eviction.setMaximum(maxEntries);
                tracksReads = true;
            }
        }
    }
}
