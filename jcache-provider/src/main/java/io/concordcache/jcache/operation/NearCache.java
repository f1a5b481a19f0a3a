package io.concordcache.jcache.operation;

import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.marshal.KeyTypes;
import io.concordcache.raft.marshal.copy.DecodedValue;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.key.KeyFingerprint;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearMap;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.store.NearCachePool;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of keys and the decoded values of one cache, as objects of the class loader of its manager; bounded by
 * entries, and by bytes together with the store's other near caches. It holds no reference to the bytes of an entry, nor to a key or
 * value that the application can change.
 *
 * <p>It is never asked what the value of a key is, only whether the entry that the store has, or has just told of, is the
 * one that was decoded before. So it cannot be stale, and nobody has to invalidate it.
 *
 * <p>A key is found by its {@linkplain #idOf id}. An immutable value is shared, and any other is copied by its {@link ValueTemplate}; a
 * value without a template is decoded for each reader. Thread-safe.
 */
public final class NearCache<K, V> {
    /** The policy hears of one read in so many, less one. */
    private static final int SAMPLE = 31;

    private final Binding<K, V> binding;
    private final CacheStatistics statistics;
    private final NearMap<Object, Slot<V>> slots;

    /** What is known of a key. */
    static final class Slot<V> extends DecodedValue<V> {
        private final Bytes key;
        private final Binding.@Nullable KeyForms forms;

        /** Null if the value is shared, or must be decoded. */
        private final @Nullable ValueTemplate template;

        private final long heapBytes;

        @SuppressWarnings("unchecked") // a template is of a value of this cache
        private Slot(Lookup<V> lookup, long revision, Entry entry, @Nullable ValueTemplate template, long heapBytes) {
            super(revision, entry, template == null ? null : (V) template.shared());
            this.key = lookup.bytes();
            this.forms = lookup.forms();
            this.template = value() == null ? template : null;
            this.heapBytes = heapBytes;
        }

        private Slot(Slot<V> before, long revision, Entry entry) {
            super(revision, entry, before.value());
            this.key = before.key;
            this.forms = before.forms;
            this.template = before.template;
            this.heapBytes = before.heapBytes;
        }

        /** The name under which the entry was found. */
        Bytes key() {
            return key;
        }

        /** Null for a key that can have no other name. */
        Binding.@Nullable KeyForms forms() {
            return forms;
        }

        boolean hasValue() {
            return value() != null || template != null;
        }

        /** The shared value or a new copy; null if the value must be decoded. */
        @SuppressWarnings("unchecked") // as above
        @Nullable
        V instance() {
            return template == null ? value() : (V) template.instance();
        }
    }

    /**
     * Where the entry of a key is, for one read.
     *
     * @param id null if nothing may be kept of the key
     * @param slot null if there is none for these bytes
     * @param forms as {@link Slot#forms}
     */
    record Lookup<V>(@Nullable Object id, @Nullable Slot<V> slot, Bytes bytes, Binding.@Nullable KeyForms forms) {}

    public NearCache(Binding<K, V> binding, CacheStatistics statistics, long maxEntries, NearCachePool pool) {
        this.binding = binding;
        this.statistics = statistics;
        this.slots = new NearMap<>(pool, maxEntries, (key, slot) -> slot.heapBytes);
    }

    /** An immutable object that is equal only for keys with equal bytes: the key itself, or its fingerprint. Null if there is none. */
    @Nullable
    Object idOf(@Nullable Object key) {
        if (key == null
                || key instanceof String
                || key instanceof Integer
                || key instanceof Long
                || KeyTypes.equalsAsStored(key.getClass())) {
            return key;
        }
        return binding.hasCanonicalKeys() ? KeyFingerprint.of(key) : null;
    }

    /** What is known of the key with this id, null for nothing; its type need not be checked any more. */
    @Nullable
    Slot<V> slot(Object id) {
        // Telling the policy of a read takes longer than all the rest, so it hears of a sample.
        return (ThreadLocalRandom.current().nextInt() & SAMPLE) == 0 ? slots.get(id) : slots.peek(id);
    }

    /** Finds the bytes of a key, and marshals it only if it has no slot. May ask the store, as {@link Binding#key} does. */
    Lookup<V> lookup(K key, @Nullable Object id, @Nullable Slot<V> slot) {
        if (!(id instanceof KeyFingerprint)) {
            return new Lookup<>(id, slot, slot == null ? binding.key(key) : slot.key, null);
        }
        Binding.KeyForms known = slot == null ? null : slot.forms;
        Binding.KeyForms forms = known == null ? binding.forms(key) : known;
        // Another thread may have changed the key between its fingerprint and its bytes.
        boolean isUnchanged = known != null || id.equals(idOf(key));
        Bytes bytes = binding.locate(forms);
        return new Lookup<>(
                isUnchanged ? id : null, slot != null && slot.key.equals(bytes) ? slot : null, bytes, forms);
    }

    /** A slot's value was handed out. */
    void hit() {
        statistics.near(true);
    }

    /** The value of an entry just read, after {@code revision} was taken; null if it cannot be read here. */
    @Nullable
    V value(Lookup<V> lookup, long revision, Entry entry) {
        Object id = lookup.id();
        Slot<V> slot = lookup.slot();
        boolean isKnown = slot != null && slot.isOf(entry);
        if (id != null && slot != null && isKnown) {
            V instance = slot.instance();
            if (instance != null) {
                statistics.near(true);
                if (revision != EntryReader.NO_REVISION) {
                    slots.put(id, new Slot<>(slot, revision, entry));
                }
                return instance;
            }
        }
        V value = binding.readValue(entry.value());
        statistics.near(false);
        if (value != null && id != null && !isKnown) {
            keep(id, lookup, revision, entry, value);
        }
        return value;
    }

    private void keep(Object id, Lookup<V> lookup, long revision, Entry entry, V value) {
        ValueTemplate template = binding.template(value);
        int keyLength = lookup.bytes().length();
        Binding.KeyForms forms = lookup.forms();
        long heapBytes = HeapEstimator.shallow(Slot.class)
                + (forms == null ? JvmHeap.layout().bytes(keyLength) : HeapEstimator.of(forms, keyLength))
                + HeapEstimator.of(id, keyLength)
                + (template == null ? 0 : HeapEstimator.of(value, entry.value().length()) + template.overheadBytes());
        slots.put(id, new Slot<>(lookup, revision, entry, template, heapBytes));
    }

    /** There is no entry of this key, so there is no use for what was decoded of one. */
    void absent(Lookup<V> lookup) {
        Object id = lookup.id();
        Slot<V> slot = lookup.slot();
        if (id != null && slot != null) {
            slots.remove(id, slot);
        }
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
