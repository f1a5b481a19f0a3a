package io.concordcache.jcache.operation;

import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.StableKeyTypes;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.marshal.key.KeyFingerprint;
import io.concordcache.raft.near.DecodedValue;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.NearCachePool;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Caches the key bytes and decoded values of one cache, as objects of its manager's class loader. Bounded by entries,
 * and by bytes together with the store's other near caches. It holds no reference to the bytes of an entry, nor to a
 * key or value that the application can mutate.
 *
 * <p>A decoded value is reused only after checking that it belongs to the store's current entry, so it is never stale
 * and needs no invalidation.
 *
 * <p>A key is looked up by its {@linkplain #idOf id}. An immutable value is shared, and any other is copied by its
 * {@link ValueTemplate}; a value without a template is decoded for each reader. Thread-safe.
 */
public final class NearCache<K, V> {
    /** The sampling mask: the eviction policy records one read in 32. */
    private static final int SAMPLE = 31;

    private static final ValueType[] NO_TYPES = {};

    private final EntryCodec<K, V> codec;
    private final CacheStatistics statistics;
    private final NearCacheMap<Object, Slot<V>> slots;

    /** The cached state of one key. */
    static final class Slot<V> extends DecodedValue<V> {
        private final Bytes key;
        private final EntryCodec.@Nullable KeyForms forms;

        /** Null if the value is shared, or must be decoded. */
        private final @Nullable ValueTemplate template;

        private final long heapBytes;

        /** The result types that the value is known to have. A lost update only repeats a check. */
        private volatile ValueType[] fits = NO_TYPES;

        @SuppressWarnings("unchecked") // the template was created from a value of this cache
        private Slot(Lookup<V> lookup, long revision, Entry entry, @Nullable ValueTemplate template, long heapBytes) {
            super(revision, entry, template == null ? null : (V) template.shared());
            this.key = lookup.bytes();
            this.forms = lookup.forms();
            this.template = value() == null ? template : null;
            this.heapBytes = heapBytes;
        }

        private Slot(Slot<V> before, long revision, Entry entry) {
            super(before, revision, entry);
            this.key = before.key;
            this.forms = before.forms;
            this.template = before.template;
            this.heapBytes = before.heapBytes;
            this.fits = before.fits;
        }

        /** Returns whether the value needs no check for a reader with this expectation, or without any. */
        @SuppressWarnings("ReferenceEquality") // each method has one instance
        boolean fits(@Nullable ValueType expected) {
            if (expected == null) {
                return true;
            }
            for (ValueType known : fits) {
                if (known == expected) {
                    return true;
                }
            }
            return false;
        }

        private void recordFit(@Nullable ValueType expected) {
            if (expected != null) {
                ValueType[] known = fits;
                ValueType[] more = Arrays.copyOf(known, known.length + 1);
                more[known.length] = expected;
                fits = more;
            }
        }

        /** Returns the key bytes under which the entry was found. */
        Bytes key() {
            return key;
        }

        /** Returns null for a key that has only one possible encoding. */
        EntryCodec.@Nullable KeyForms forms() {
            return forms;
        }

        boolean hasValue() {
            return value() != null || template != null;
        }

        /** Returns the shared value or a new copy; null if the value must be decoded. */
        @SuppressWarnings("unchecked") // as above
        @Nullable
        V instance() {
            return template == null ? value() : (V) template.instance();
        }
    }

    /**
     * The location of a key's entry, valid for one read.
     *
     * @param id null if the key must not be cached
     * @param slot null if there is none for these bytes
     * @param forms see {@link Slot#forms}
     */
    record Lookup<V>(@Nullable Object id, @Nullable Slot<V> slot, Bytes bytes, EntryCodec.@Nullable KeyForms forms) {}

    public NearCache(EntryCodec<K, V> codec, CacheStatistics statistics, long maxEntries, NearCachePool pool) {
        this.codec = codec;
        this.statistics = statistics;
        this.slots = new NearCacheMap<>(pool, maxEntries, (key, slot) -> slot.heapBytes);
    }

    /**
     * Returns an immutable object that is equal only for keys with equal bytes: the key itself or its fingerprint. Null
     * if there is none.
     */
    @Nullable
    Object idOf(@Nullable Object key) {
        if (key == null
                || key instanceof String
                || key instanceof Integer
                || key instanceof Long
                || StableKeyTypes.equalsAsStored(key.getClass())) {
            return key;
        }
        return codec.hasCanonicalKeys() ? KeyFingerprint.of(key) : null;
    }

    /** Returns the slot for this id, or null. The type of a key that has a slot has already been checked. */
    @Nullable
    Slot<V> slot(Object id) {
        // Recording a read in the eviction policy costs more than the rest of a hit, so only a sample is recorded.
        return (ThreadLocalRandom.current().nextInt() & SAMPLE) == 0 ? slots.get(id) : slots.peek(id);
    }

    /**
     * Finds the bytes of a key, marshalling it only if it has no slot. May query the store, like {@link EntryCodec#key}.
     */
    Lookup<V> lookup(K key, @Nullable Object id, @Nullable Slot<V> slot) {
        if (!(id instanceof KeyFingerprint)) {
            return new Lookup<>(id, slot, slot == null ? codec.key(key) : slot.key, null);
        }
        EntryCodec.KeyForms known = slot == null ? null : slot.forms;
        EntryCodec.KeyForms forms = known == null ? codec.forms(key) : known;
        // Another thread may have mutated the key between fingerprinting and marshalling.
        boolean isUnchanged = known != null || id.equals(idOf(key));
        Bytes bytes = codec.locate(forms);
        return new Lookup<>(
                isUnchanged ? id : null, slot != null && slot.key.equals(bytes) ? slot : null, bytes, forms);
    }

    /** Counts a near-cache hit. */
    void hit() {
        statistics.near(true);
    }

    /**
     * Returns the value of an entry that was read after {@code revision} was taken; null if this node cannot decode it, or if it is
     * not a result of the expected type. That is checked once for each entry and type.
     */
    @Nullable
    V value(Lookup<V> lookup, long revision, Entry entry, ResultReader<V> results, @Nullable ValueType expected) {
        Object id = lookup.id();
        Slot<V> slot = lookup.slot();
        boolean isKnown = slot != null && slot.isDecodedFrom(entry);
        boolean isChecked = slot != null && isKnown && slot.fits(expected);
        if (id != null && slot != null && isChecked) {
            V instance = slot.instance();
            if (instance != null) {
                statistics.near(true);
                if (revision != EntryReader.NO_REVISION) {
                    slots.put(id, new Slot<>(slot, revision, entry));
                }
                return instance;
            }
        }
        V value = results.read(lookup.bytes(), entry, isChecked ? null : expected);
        statistics.near(false);
        if (value != null && id != null && !isKnown) {
            keep(id, lookup, revision, entry, value).recordFit(expected);
        } else if (value != null && slot != null && isKnown && !isChecked) {
            slot.recordFit(expected);
        }
        return value;
    }

    private Slot<V> keep(Object id, Lookup<V> lookup, long revision, Entry entry, V value) {
        ValueTemplate template = codec.template(value);
        int keyLength = lookup.bytes().length();
        EntryCodec.KeyForms forms = lookup.forms();
        long heapBytes = HeapEstimator.shallow(Slot.class)
                + (forms == null ? JvmHeap.layout().bytes(keyLength) : HeapEstimator.of(forms, keyLength))
                + HeapEstimator.of(id, keyLength)
                + (template == null ? 0 : HeapEstimator.of(value, entry.value().length()) + template.overheadBytes());
        Slot<V> slot = new Slot<>(lookup, revision, entry, template, heapBytes);
        slots.put(id, slot);
        return slot;
    }

    /** Removes the slot of a key that has no entry. */
    void absent(Lookup<V> lookup) {
        Object id = lookup.id();
        Slot<V> slot = lookup.slot();
        if (id != null && slot != null) {
            slots.remove(id, slot);
        }
    }

    /** Returns the number of slots, which is within the bound once pending maintenance has run. */
    public long size() {
        return slots.size();
    }

    /** Frees all slots and stops caching. */
    public void close() {
        slots.close();
    }
}
