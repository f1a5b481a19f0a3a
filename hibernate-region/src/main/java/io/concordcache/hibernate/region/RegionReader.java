package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.codec.ValueCopier;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.near.DecodedValue;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Reads one open region, and keeps its decoded values. A failed read is a miss. Callers always pass the same tag for a key.
 * Thread-safe.
 */
public final class RegionReader implements RemovalSource {
    /** A decoded value in the near cache. */
    private static final class NearEntry extends DecodedValue<Object> {
        /** Null if sessions can share the value. */
        private final @Nullable ValueCopier copier;

        private final long valueBytes;

        private NearEntry(long revision, Entry entry, Object value, @Nullable ValueCopier copier, long valueBytes) {
            super(revision, entry, value);
            this.copier = copier;
            this.valueBytes = valueBytes;
        }

        private NearEntry renewed(long revision, Entry entry) {
            return new NearEntry(revision, entry, Objects.requireNonNull(value()), copier, valueBytes);
        }

        private Object forSession() {
            return Objects.requireNonNullElse(copier == null ? value() : copier.copy(), MissReason.OTHER_MAPPING);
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
    private final boolean isMember;
    private final @Nullable NearCacheMap<Bytes, NearEntry> near;

    /** @param maxDecoded how many decoded values to keep; 0 for none */
    RegionReader(
            RegionContext context, RegionHandle region, EntryReader reader, long maxDecoded, RegionCounters counters) {
        this.counters = counters;
        this.store = context.store();
        this.region = region;
        this.reader = reader;
        this.values = context.values();
        this.isMember = store.store().metrics().member() != null;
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
        Entry entry = peekEntry(key);
        return entry != null && ValueCodec.hasTag(entry.value(), tag);
    }

    /** Returns the entry that this node has, or null. Only a hint. */
    @Nullable
    Entry peekEntry(Bytes key) {
        Supplier<@Nullable Entry> peek = () -> reader.peek(key);
        // Only a member may wait here, while it loads a snapshot.
        return isMember ? store.readInTime(region, peek) : store.read(region, peek);
    }

    /** Returns the entry if this node has it, and a valid read lease proves that it is current. Otherwise returns null. */
    @Nullable
    Entry leasedEntry(Bytes key) {
        return store.readInTime(region, () -> {
            long revision = reader.revision(key);
            Entry entry = reader.peek(key);
            return entry != null && reader.isAt(key, revision, entry.expiresAtMillis(), ReadLevel.LINEARIZABLE)
                    ? entry
                    : null;
        });
    }

    /** Returns the value that this node has, or null. Only a hint: it may be stale, and must not reach the application. */
    public @Nullable Object peek(Bytes key, long tag) {
        Entry entry = peekEntry(key);
        if (entry == null) {
            return null;
        }
        if (near == null) {
            return values.read(region.getName(), tag, entry.value());
        }
        NearEntry known = near.peek(key);
        if (known == null || !known.isDecodedFrom(entry)) {
            known = decodeAndKeep(key, tag, entry, EntryReader.NO_REVISION);
        }
        return known == null ? null : known.value();
    }

    /** A cheaper {@link #peek} that finds only what a member has read before, and does not count as a use of the entry. */
    public @Nullable Object peekDecoded(Bytes key) {
        NearEntry known = near == null || !isMember ? null : near.peek(key);
        return known != null
                        && known.hasRevision(reader.revision(key))
                        && (known.expiresAtMillis() == Expiry.NEVER
                                || known.expiresAtMillis() > System.currentTimeMillis())
                ? known.value()
                : null;
    }

    /** As {@link #peek}, but returns null unless this node has read the entry before. */
    @Nullable
    Object peekIfRead(Bytes key) {
        NearEntry known = near == null ? null : near.peek(key);
        return known != null && peekEntry(key) instanceof Entry entry && known.isDecodedFrom(entry)
                ? known.value()
                : null;
    }

    boolean isMember() {
        return isMember;
    }

    @Override
    public long clears(Bytes prefix) {
        return Objects.requireNonNullElse(store.read(region, () -> reader.clears(prefix)), 0L);
    }

    /** A client spends no request on a key that is new to it. */
    @Override
    public MissReason absenceCause(Bytes prefix, Bytes key, boolean mayHaveSeenIt) {
        Change.Kind cause = isMember || (mayHaveSeenIt && !store.isSlow())
                ? store.read(region, () -> reader.absenceCause(prefix, key))
                : null;
        if (cause == null) {
            return MissReason.ABSENT;
        }
        return cause == Change.Kind.EXPIRED ? MissReason.EXPIRED : MissReason.EVICTED;
    }

    /** See {@link EntryReader#prefetch}. */
    public @Nullable CompletableFuture<List<@Nullable Entry>> prefetch(List<Bytes> keys) {
        return store.isSlow() ? null : store.read(region, () -> reader.prefetch(keys));
    }

    /** Returns the entry by a linearizable read, or null. */
    public @Nullable Entry entry(Bytes key) {
        if (!isMember && store.read(region, () -> reader.copy(key, ReadLevel.LINEARIZABLE)) instanceof Entry copy) {
            return copy; // it needs no deadline
        }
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

    /** Returns a value for one session by a linearizable read, or the {@link MissReason}. */
    Object lookUp(Bytes key, long tag, LongPredicate isVisible) {
        NearEntry known = near == null ? null : near.get(key);
        if (known != null
                && Boolean.TRUE.equals(
                        store.read(region, () -> known.isCurrent(reader, key, ReadLevel.LINEARIZABLE)))) {
            return isVisible.test(known.version()) ? known.forSession() : MissReason.BYPASSED_ISOLATION;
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
        if (near == null) {
            return Objects.requireNonNullElse(
                    values.read(region.getName(), tag, entry.value()), MissReason.OTHER_MAPPING);
        }
        if (known != null && known.isDecodedFrom(entry)) {
            near.put(key, known.renewed(revision, entry));
            return known.forSession();
        }
        NearEntry decoded = decodeAndKeep(key, tag, entry, revision);
        return decoded == null ? MissReason.OTHER_MAPPING : decoded.forSession();
    }

    private @Nullable NearEntry decodeAndKeep(Bytes key, long tag, Entry entry, long revision) {
        Bytes bytes = entry.value();
        Supplier<@Nullable Object> decoder = () -> values.read(region.getName(), tag, bytes);
        Object value = decoder.get();
        if (value == null) {
            return null;
        }
        ValueCopier copier = region.mayExposeState(key) ? ValueCopier.of(value, values.marshaller(), decoder) : null;
        // The columns of a native query refer to the session factory's types, which are not counted.
        long valueBytes = HeapEstimator.of(value, bytes.length(), Type.class::isInstance);
        long copierBytes = copier == null ? 0 : copier.heapBytes(valueBytes) + bytes.length();
        NearEntry decoded = new NearEntry(revision, entry, value, copier, valueBytes + copierBytes);
        Objects.requireNonNull(near).put(key, decoded);
        counters.onCached(key);
        return decoded;
    }

    void close() {
        reader.close();
        if (near != null) {
            near.close();
        }
    }
}
