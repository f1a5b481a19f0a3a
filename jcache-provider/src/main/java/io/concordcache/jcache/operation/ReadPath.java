package io.concordcache.jcache.operation;

import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Performs the reads of one cache, including access expiry (JSR-107 chapter 6). The caller records the statistics. */
public final class ReadPath<K, V> {
    private final CacheClient client;
    private final EntryCodec<K, V> codec;
    private final AccessExpiry access;
    private final LoaderAndWriter<K, V> loaderAndWriter;
    private final ClusterLoadLocks clusterLocks;
    private final @Nullable NearCache<K, V> near;
    private final ResultReader<V> results;

    public ReadPath(
            CacheClient client,
            EntryCodec<K, V> codec,
            AccessExpiry access,
            LoaderAndWriter<K, V> loaderAndWriter,
            KeyLocks locks,
            @Nullable NearCache<K, V> near) {
        this.client = client;
        this.codec = codec;
        this.access = access;
        this.loaderAndWriter = loaderAndWriter;
        this.clusterLocks = new ClusterLoadLocks(client, locks);
        this.near = near;
        this.results = new ResultReader<>(client, codec);
    }

    /** Notified of each entry that a read finds. */
    public interface HitListener<K> {
        void hit(K key, Bytes bytes, long version);

        /** Returns false if the entry is to count as a miss. Only reads of one key ask, before {@link #hit}. May block. */
        default boolean accepts(Bytes key, long version) {
            return true;
        }

        /** Follows a read of one key that has found no entry. May block. */
        default void miss() {}

        /** Returns the type of the value if the caller can compute it, and so wants only an exact one. Only reads of one key ask. */
        default @Nullable ValueType expected() {
            return null;
        }
    }

    /** Returns the {@link HitListener#expected} type of a listener that may be absent. */
    public static @Nullable ValueType expectedBy(@Nullable HitListener<?> hits) {
        return hits == null ? null : hits.expected();
    }

    public ResultReader<V> results() {
        return results;
    }

    /** Returns whether read-through is enabled. */
    public boolean mayLoad() {
        return loaderAndWriter.mayLoad();
    }

    /** Returns the cluster-wide locks that this cache's loads and processors share. */
    ClusterLoadLocks clusterLocks() {
        return clusterLocks;
    }

    /** Returns the value of a key, or null, without loading. A null level means the cache's default. */
    public @Nullable V find(K key, @Nullable ReadLevel level, @Nullable HitListener<K> hits) {
        Object id = near == null ? null : near.idOf(key);
        NearCache.Slot<V> slot = near == null || id == null ? null : near.slot(id);
        if (near != null && slot != null && areOtherNamesAbsent(slot, level)) {
            V value = slot.fits(expectedBy(hits)) ? current(near, slot, level) : null;
            if (value != null && accepts(hits, slot.key(), slot.version())) {
                notifyHit(hits, key, slot.key(), slot.version());
                access.awaitIfUrgent(slot.key());
                return value;
            }
        }
        return read(key, lookup(key, id, slot), level, hits);
    }

    /** As {@link #find}, within a deadline. While the store is slow, a local miss fails too, because storing its load would wait. */
    public @Nullable V findWithin(
            ReadDeadline deadline, K key, @Nullable ReadLevel level, @Nullable HitListener<K> hits) {
        return deadline.<@Nullable V>call(() -> {
            V value = find(key, level, hits);
            if (value == null) {
                client.checkReadDeadline();
            }
            return value;
        });
    }

    private @Nullable V read(
            K key, NearCache.Lookup<V> lookup, @Nullable ReadLevel level, @Nullable HitListener<K> hits) {
        Bytes bytes = lookup.bytes();
        long revision = near == null ? EntryReader.NO_REVISION : client.revision(bytes);
        return found(key, lookup, revision, client.get(bytes, level), hits);
    }

    /**
     * Begins a {@link #find} without blocking. Completes, possibly on a store thread, with the rest of it: that decodes the entry, and first
     * reads it if it could not be fetched.
     *
     * @param bytes the bytes of the key; null to fetch nothing
     */
    public CompletableFuture<Supplier<@Nullable V>> prefetch(
            K key, @Nullable Bytes bytes, @Nullable HitListener<K> hits) {
        Supplier<@Nullable V> blocking = () -> find(key, null, hits);
        CompletableFuture<List<@Nullable Entry>> attempt = bytes == null ? null : client.attemptGet(bytes);
        if (attempt == null) {
            return CompletableFuture.completedFuture(blocking);
        }
        return attempt.handle((entries, failure) -> {
            Supplier<@Nullable V> fetched = () -> {
                NearCache.Lookup<V> lookup = lookup(key);
                return Objects.equals(lookup.bytes(), bytes)
                        ? found(key, lookup, EntryReader.NO_REVISION, entries.get(0), hits)
                        : blocking.get();
            };
            return failure == null ? fetched : blocking;
        });
    }

    private @Nullable V found(
            K key, NearCache.Lookup<V> lookup, long revision, @Nullable Entry entry, @Nullable HitListener<K> hits) {
        if (entry == null && hits != null) {
            hits.miss();
        }
        if (entry != null && accepts(hits, lookup.bytes(), entry.version())) {
            notifyHit(hits, key, lookup.bytes(), entry.version());
            V value = accessed(lookup, revision, entry, expectedBy(hits));
            access.awaitIfUrgent(lookup.bytes());
            return value;
        }
        if (near != null) {
            near.absent(lookup);
        }
        return null;
    }

    private NearCache.Lookup<V> lookup(K key) {
        Object id = near == null ? null : near.idOf(key);
        return lookup(key, id, near == null || id == null ? null : near.slot(id));
    }

    private NearCache.Lookup<V> lookup(K key, @Nullable Object id, NearCache.@Nullable Slot<V> slot) {
        return near == null ? new NearCache.Lookup<>(null, null, codec.key(key), null) : near.lookup(key, id, slot);
    }

    private boolean hasOneName(NearCache.Slot<V> slot) {
        EntryCodec.KeyForms forms = slot.forms();
        if (forms == null) {
            return true;
        }
        List<Bytes> names = codec.knownNames(forms);
        return names != null && names.size() == 1;
    }

    /**
     * Saves a client the message of {@link EntryCodec#locate}: under its lease it also knows which encodings have no
     * entry.
     */
    private boolean areOtherNamesAbsent(NearCache.Slot<V> slot, @Nullable ReadLevel level) {
        EntryCodec.KeyForms forms = slot.forms();
        if (forms == null) {
            return true;
        }
        List<Bytes> names = codec.knownNames(forms);
        if (names != null && names.size() == 1) {
            return true;
        } else if (names == null || client.revision(slot.key()) == EntryReader.NO_REVISION) {
            return false;
        }
        for (Bytes name : names) {
            if (!name.equals(slot.key()) && client.get(name, level) != null) {
                return false;
            }
        }
        return true;
    }

    private @Nullable V current(NearCache<K, V> from, NearCache.Slot<V> slot, @Nullable ReadLevel level) {
        V value = slot.hasValue() && client.isCurrent(slot, slot.key(), level) ? slot.instance() : null;
        if (value != null) {
            from.hit();
            access.record(slot.key(), slot.version(), slot.expiresAtMillis());
        }
        return value;
    }

    /** Like {@link #find}, but uses only the near cache. A miss returns null and is not an access. */
    public @Nullable V near(K key, @Nullable ReadLevel level, @Nullable HitListener<K> hits) {
        Object id = near == null ? null : near.idOf(key);
        NearCache.Slot<V> slot = near == null || id == null ? null : near.slot(id);
        if (near == null || slot == null || !hasOneName(slot)) {
            return null;
        }
        V value = slot.fits(expectedBy(hits)) ? current(near, slot, level) : null;
        if (value != null && accepts(hits, slot.key(), slot.version())) {
            notifyHit(hits, key, slot.key(), slot.version());
            return value;
        }
        Entry copy = client.copy(slot.key(), level);
        if (copy == null || !accepts(hits, slot.key(), copy.version())) {
            return null;
        }
        notifyHit(hits, key, slot.key(), copy.version());
        return accessed(
                new NearCache.Lookup<>(id, slot, slot.key(), slot.forms()),
                EntryReader.NO_REVISION,
                copy,
                expectedBy(hits));
    }

    static boolean accepts(@Nullable HitListener<?> hits, Bytes key, long version) {
        return hits == null || hits.accepts(key, version);
    }

    private void notifyHit(@Nullable HitListener<K> hits, K key, Bytes bytes, long version) {
        if (hits != null) {
            hits.hit(key, bytes, version);
        }
    }

    /** Returns whether there is an entry, without counting as an access. */
    public boolean contains(K key) {
        return peek(key) != null;
    }

    /** Returns the entry or null, without loading or counting as an access. */
    public @Nullable Entry peek(K key) {
        return client.get(lookup(key).bytes(), null);
    }

    /**
     * Decodes an entry; null if there is none. Evicts an entry written by another version of its class, so that it can
     * be rewritten.
     */
    @Nullable
    V decodeOrEvict(Bytes key, @Nullable Entry entry) {
        return decodeOrEvict(key, entry, null);
    }

    /** Like {@link #decodeOrEvict(Bytes, Entry)}, and also evicts an entry that is not a result of the expected type. */
    @Nullable
    V decodeOrEvict(Bytes key, @Nullable Entry entry, @Nullable ValueType expected) {
        if (expected != null) {
            results.forget(key);
        }
        V value = entry == null ? null : results.read(entry.value(), expected);
        if (entry != null && value == null) {
            client.evict(key, entry.version());
        }
        return value;
    }

    /**
     * Evicts the entry if it was written by another version of its class, and returns whether it was. Queries the store
     * only if such a value has been seen.
     */
    boolean evictIfOtherVersion(Bytes key) {
        Entry there = codec.hasSeenOtherVersions()
                ? client.getAllIfAllowed(List.of(key)).get(0)
                : null;
        return there != null && decodeOrEvict(key, there) == null;
    }

    /** The values found, and the keys without an entry. */
    public record FoundAll<K, V>(Map<K, V> values, List<K> missing) {}

    /** Reads several keys without loading. A {@code putAll} is seen completely or not at all. */
    public FoundAll<K, V> getAll(Set<? extends K> keys, @Nullable HitListener<K> hits) {
        List<K> order = new ArrayList<>(keys.size());
        List<Bytes> bytes = new ArrayList<>(keys.size());
        List<NearCache.Lookup<V>> lookups = new ArrayList<>(keys.size());
        for (K key : keys) {
            NearCache.Lookup<V> lookup = lookup(key);
            bytes.add(lookup.bytes());
            lookups.add(lookup);
            order.add(key);
        }
        List<@Nullable Entry> entries = client.getAllCached(bytes);
        Map<K, V> values = new LinkedHashMap<>();
        List<K> missing = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            Entry entry = entries.get(i);
            V value = entry == null ? null : accessed(lookups.get(i), EntryReader.NO_REVISION, entry, null);
            if (entry != null && value != null) {
                notifyHit(hits, order.get(i), bytes.get(i), entry.version());
                values.put(order.get(i), value);
                continue;
            }
            missing.add(order.get(i));
            if (entry != null && loaderAndWriter.mayLoad()) {
                client.evict(bytes.get(i), entry.version());
            }
        }
        bytes.forEach(access::awaitIfUrgent);
        return new FoundAll<>(values, missing);
    }

    /** Applies the access expiry to an entry and returns its value; null if this node cannot decode it. */
    public @Nullable V accessed(Bytes bytes, Entry entry) {
        access.record(bytes, entry.version(), entry.expiresAtMillis());
        access.awaitIfUrgent(bytes);
        return codec.readValue(entry.value());
    }

    private @Nullable V accessed(NearCache.Lookup<V> lookup, long revision, Entry entry, @Nullable ValueType expected) {
        access.record(lookup.bytes(), entry.version(), entry.expiresAtMillis());
        return near == null
                ? results.read(lookup.bytes(), entry, expected)
                : near.value(lookup, revision, entry, results, expected);
    }

    /** Applies the access expiry to an entry whose deadline is unknown. */
    void applyAccessExpiry(Bytes key, long version) {
        access.record(key, version, Expiry.NEVER);
    }

    /** See {@link AccessExpiry#discard}. */
    void discardAccess(Bytes key) {
        access.discard(key);
    }

    /** Like {@link #peek}, with an expiry time that includes the deferred extensions. */
    public @Nullable Entry peekDeadline(K key) {
        return access.peek(lookup(key).bytes());
    }
}
