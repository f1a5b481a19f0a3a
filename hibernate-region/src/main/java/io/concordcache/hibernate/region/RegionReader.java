package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.near.DecodedValue;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.store.MissReason;
import io.concordcache.raft.store.ReadLevel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Reads one open region, and keeps its decoded values. A failed read is a miss. Callers always pass the same tag for a key.
 * Thread-safe.
 */
public final class RegionReader {
    /** A decoded value in the near cache. Hibernate does not modify cached values, so sessions can share it. */
    private static final class NearEntry extends DecodedValue<Object> {
        private final long valueBytes;

        private NearEntry(long revision, Entry entry, Object value, long valueBytes) {
            super(revision, entry, value);
            this.valueBytes = valueBytes;
        }

        private static long heapBytes(Bytes key, NearEntry decoded) {
            return JvmHeap.layout().bytes(key.length()) + HeapEstimator.shallow(NearEntry.class) + decoded.valueBytes;
        }
    }

    private final StoreConnection store;
    private final RegionHandle region;
    private final EntryReader reader;
    private final RegionCounters counters;
    private final ValueCodec values;
    private final @Nullable NearCacheMap<Bytes, NearEntry> near;

    /** @param maxDecoded how many decoded values to keep; 0 for none */
    RegionReader(
            RegionContext context, RegionHandle region, EntryReader reader, long maxDecoded, RegionCounters counters) {
        this.counters = counters;
        this.store = context.store();
        this.region = region;
        this.reader = reader;
        this.values = context.values();
        this.near = maxDecoded == 0
                ? null
                : new NearCacheMap<>(store.store().memory().nearCaches(), maxDecoded, NearEntry::heapBytes);
    }

    /** Returns whether a read of the key needs no round trip. */
    public boolean isLocal(Bytes key) {
        return !Boolean.FALSE.equals(store.read(region, () -> reader.isLocal(key)));
    }

    /** Returns whether a value is cached, as far as this node knows without a round trip. Only a hint. */
    public boolean containsLocally(Bytes key, long tag) {
        Entry entry = store.readInTime(region, () -> reader.peek(key));
        return entry != null && ValueCodec.hasTag(entry.value(), tag);
    }

    /** Returns the value that this node has, or null. Only a hint: it may be stale. */
    public @Nullable Object peek(Bytes key, long tag) {
        Entry entry = store.readInTime(region, () -> reader.peek(key));
        if (entry == null) {
            return null;
        }
        NearEntry known = near == null ? null : near.peek(key);
        return known != null && known.isDecodedFrom(entry)
                ? known.value()
                : decode(key, tag, entry, EntryReader.NO_REVISION);
    }

    /** See {@link EntryReader#clears}. */
    long clears(Bytes prefix) {
        return Objects.requireNonNullElse(store.read(region, () -> reader.clears(prefix)), 0L);
    }

    /** See {@link EntryReader#prefetch}. */
    public @Nullable CompletableFuture<List<@Nullable Entry>> prefetch(List<Bytes> keys) {
        return store.isSlow() ? null : store.read(region, () -> reader.prefetch(keys));
    }

    /** Returns the entry by a linearizable read, or null. */
    @Nullable
    Entry entry(Bytes key) {
        return store.readInTime(region, () -> reader.get(key, ReadLevel.LINEARIZABLE));
    }

    /** Returns whether a value is cached, by a linearizable read without the read deadline. */
    boolean contains(Bytes key, long tag) {
        Entry entry = store.read(region, () -> reader.get(key, ReadLevel.LINEARIZABLE));
        return entry != null && values.read(region.getName(), tag, entry.value()) != null;
    }

    /** As {@link #entry} for the first key. The others are read into the near cache, if there is one. */
    @Nullable
    Entry firstOf(List<Bytes> keys) {
        return store.readInTime(region, () -> {
            List<@Nullable Entry> all = reader.getAll(keys, ReadLevel.LINEARIZABLE);
            return all == null ? reader.get(keys.get(0), ReadLevel.LINEARIZABLE) : all.get(0);
        });
    }

    /** Returns the decoded value by a linearizable read, or the {@link MissReason}. */
    Object lookUp(Bytes key, long tag, LongPredicate isVisible) {
        NearEntry known = near == null ? null : near.get(key);
        if (known != null
                && Boolean.TRUE.equals(
                        store.read(region, () -> known.isCurrent(reader, key, ReadLevel.LINEARIZABLE)))) {
            return isVisible.test(known.version())
                    ? Objects.requireNonNull(known.value())
                    : MissReason.BYPASSED_ISOLATION;
        }
        long revision = reader.revision(key);
        Object found = store.readInTime(
                region,
                () -> Objects.<Object>requireNonNullElse(reader.get(key, ReadLevel.LINEARIZABLE), MissReason.ABSENT));
        if (!(found instanceof Entry entry)) {
            return found != null ? found : store.isSlow() ? MissReason.STORE_SLOW : MissReason.STORE_UNAVAILABLE;
        }
        if (!isVisible.test(entry.version())) {
            return MissReason.BYPASSED_ISOLATION;
        }
        if (near == null || known == null || !known.isDecodedFrom(entry)) {
            return Objects.requireNonNullElse(decode(key, tag, entry, revision), MissReason.OTHER_MAPPING);
        }
        near.put(key, new NearEntry(revision, entry, Objects.requireNonNull(known.value()), known.valueBytes));
        return Objects.requireNonNull(known.value());
    }

    private @Nullable Object decode(Bytes key, long tag, Entry entry, long revision) {
        Object value = values.read(region.getName(), tag, entry.value());
        if (value != null && near != null) {
            // The columns of a native query refer to the session factory's types, which are not counted.
            long valueBytes = HeapEstimator.of(value, entry.value().length(), Type.class::isInstance);
            near.put(key, new NearEntry(revision, entry, value, valueBytes));
            counters.onCached(key);
        }
        return value;
    }

    void close() {
        reader.close();
        if (near != null) {
            near.close();
        }
    }
}
