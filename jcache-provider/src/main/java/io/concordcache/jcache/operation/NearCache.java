package io.concordcache.jcache.operation;

import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.marshal.DecodedValue;
import io.concordcache.raft.marshal.KeyTypes;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearMap;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.store.NearCachePool;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of keys and the decoded values of one cache, as objects of the class loader of its manager; bounded by
 * entries, and by bytes together with the store's other near caches. It holds no reference to the bytes of an entry.
 *
 * <p>It is never asked what the value of a key is, only whether the entry that the store has, or has just told of, is the
 * one that was decoded before. So it cannot be stale, and nobody has to invalidate it.
 *
 * <p>Values that may be changed are decoded anew for each reader; of them only the bytes of the key are kept. So are keys
 * only of which {@link KeyTypes#equalsAsStored} says that they may stand for their bytes. Thread-safe.
 */
public final class NearCache<K, V> {
    /** The policy hears of one read in so many, less one. */
    private static final int SAMPLE = 31;

    private final Binding<K, V> binding;
    private final CacheStatistics statistics;
    private final NearMap<Object, Slot<V>> slots;

    /** What is known of a key. */
    static final class Slot<V> extends DecodedValue<V> {
        private final Class<?> keyClass;
        private final Bytes key;
        private final long heapBytes;

        private Slot(Class<?> keyClass, Bytes key, long revision, Entry entry, @Nullable V value, long heapBytes) {
            super(revision, entry, value);
            this.keyClass = keyClass;
            this.key = key;
            this.heapBytes = heapBytes;
        }

        Bytes key() {
            return key;
        }
    }

    public NearCache(Binding<K, V> binding, CacheStatistics statistics, long maxEntries, NearCachePool pool) {
        this.binding = binding;
        this.statistics = statistics;
        this.slots = new NearMap<>(pool, maxEntries, (key, slot) -> slot.heapBytes);
    }

    /** What is known of a key, null for nothing; its type need not be checked any more. */
    @Nullable
    Slot<V> slot(@Nullable Object key) {
        if (key == null) {
            return null;
        }
        // Telling the policy of a read takes longer than all the rest, so it hears of a sample.
        Slot<V> slot = (ThreadLocalRandom.current().nextInt() & SAMPLE) == 0 ? slots.get(key) : slots.peek(key);
        return slot != null && slot.keyClass == key.getClass() ? slot : null;
    }

    /** A slot's value was handed out. */
    void hit() {
        statistics.near(true);
    }

    /** The value of an entry just read, after {@code revision} was taken; null if it cannot be read here. */
    @Nullable
    V value(K key, @Nullable Slot<V> slot, Bytes bytes, long revision, Entry entry) {
        if (slot != null && slot.isOf(entry)) {
            V shared = slot.value();
            if (shared != null) {
                statistics.near(true);
                if (revision != EntryReader.NO_REVISION) {
                    slots.put(key, new Slot<>(slot.keyClass, slot.key, revision, entry, shared, slot.heapBytes));
                }
                return shared;
            }
        }
        V value = binding.readValue(entry.value());
        statistics.near(false);
        if (value == null) {
            return null;
        }
        V shared = binding.isShared(value) ? value : null;
        if (slot == null) {
            if (KeyTypes.equalsAsStored(key.getClass())) {
                keep(key, key.getClass(), bytes, revision, entry, shared);
            }
        } else if (shared != null || slot.value() != null) {
            keep(key, slot.keyClass, slot.key, revision, entry, shared);
        }
        return value;
    }

    private void keep(K key, Class<?> keyClass, Bytes bytes, long revision, Entry entry, @Nullable V shared) {
        long heapBytes = HeapEstimator.shallow(Slot.class)
                + JvmHeap.layout().bytes(bytes.length())
                + HeapEstimator.of(key, bytes.length())
                + (shared == null ? 0 : HeapEstimator.of(shared, entry.value().length()));
        slots.put(key, new Slot<>(keyClass, bytes, revision, entry, shared, heapBytes));
    }

    /** There is no entry of this key, so there is no use for what was decoded of one. */
    void absent(K key, Slot<V> slot) {
        slots.remove(key, slot);
    }

    /** How many keys something is known of; at most the bound once the work that is due was done. */
    public long size() {
        return slots.size();
    }

    /** Frees all slots, and keeps none from now on. */
    public void close() {
        slots.close();
    }
}
