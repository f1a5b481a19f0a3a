package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one Raft group: caches, client sessions and the replicated clock.
 *
 * <p>{@link CacheMachine} is the only writer; other threads may call the read methods concurrently. Each read of a
 * single key is atomic. A caller that reads several keys must itself exclude {@link Command#isAtomicOverKeys()
 * multi-key commands}.
 */
public final class CacheState {
    /** A chunked command is discarded unless all chunks arrive within this time on the replicated clock. */
    static final long TRANSFER_MILLIS = 60_000;

    private final Map<Long, CacheReader> caches = new ConcurrentSkipListMap<>();
    private final Map<String, CacheInfo> names = new ConcurrentHashMap<>();
    /** Amendments by the id of the amended cache. The lists are immutable. */
    private final Map<Long, List<CacheInfo>> amendments = new ConcurrentHashMap<>();

    /** The effective definitions of amended caches. */
    private final Map<Long, CacheInfo> amended = new ConcurrentHashMap<>();

    private volatile long timesAmended;
    private volatile long lastStamp;
    private volatile boolean released;
    private volatile int level = FeatureLevel.INITIAL;
    private final WriteHistory history = new WriteHistory();
    private final LoadHistory loads = new LoadHistory();
    private long nextDeadline = Expiry.NEVER;

    /** Incomplete chunked commands, by transfer id. */
    private final SortedMap<Long, ChunkedTransfer> transfers = new ConcurrentSkipListMap<>();

    /** In access order, so that idle sessions come first. */
    private final Map<ClientId, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    private final SortedMap<String, Long> leases = new TreeMap<>();

    private final SoftLocks softLocks = new SoftLocks(this);

    private final ShardLedger shards = new ShardLedger(this);
    private final CommandReader reader;

    private final Footprint footprint;

    CacheState(CommandReader reader, Footprint footprint) {
        this.reader = reader;
        this.footprint = footprint;
    }

    /** Returns the estimated heap use of this state. */
    public Footprint footprint() {
        return footprint;
    }

    /** Returns this group's place in a sharded cluster, and its partitions. */
    public ShardLedger shards() {
        return shards;
    }

    void countHistory() {
        footprint.add(Footprint.Counter.HISTORY, history.heapBytes() - footprint.historyBytes());
    }

    /**
     * Returns a cache's share of {@link Footprint#guardBytes}; 0 for an unknown cache. Another thread may see a stale
     * value.
     */
    public long guardBytes(long cacheId) {
        CacheData cache = data(cacheId);
        PutFromLoadValidator guard = cache == null ? null : cache.validatorOrNull();
        return guard == null ? 0 : guard.heapBytes();
    }

    /**
     * Returns whether the entries were freed for another state, see {@link CacheMachine#release}. Check it after a
     * read: if true, a miss, a size or the end of an iteration is meaningless.
     */
    public boolean isReleased() {
        return released;
    }

    void release() {
        released = true;
        for (CacheReader cache : caches.values()) {
            CacheData data = cache.data();
            if (data != null) {
                cache.replace(empty(data.info(), cache.revisions()));
                data.entries().clear(); // an open iterator would keep them alive
            }
        }
        sessions.clear();
        transfers.clear();
    }

    /** Returns the timestamp of the last applied operation. */
    public long lastStamp() {
        return lastStamp;
    }

    /** Returns the {@link FeatureLevel} of this state. */
    public int level() {
        return level;
    }

    Outcome raiseLevel(int target, long stamp) {
        if (target <= level) {
            return new Outcome(Outcome.Status.FAILED, 0, null, 0);
        }
        restoreLevel(target, stamp); // nothing was recorded before
        return new Outcome(Outcome.Status.HELD, 0, null, 0);
    }

    void restoreLevel(int restored, long historyFloor) {
        history.raiseFloor(historyFloor);
        level = restored;
    }

    public LoadHistory loads() {
        return loads;
    }

    WriteHistory history() {
        return history;
    }

    private void recordWrite(long cacheId, Bytes key, long written) {
        if (level >= FeatureLevel.GUARDED_LOADS) {
            history.record(cacheId, key, written, lastStamp);
        }
    }

    /** Returns the named cache with its effective definition, or null. */
    public @Nullable CacheInfo cache(String name) {
        CacheInfo info = names.get(name);
        return info == null || Amendment.of(info.definition()) != null ? null : inForce(info);
    }

    /**
     * Returns the cache with its effective definition, or null. For an amendment's id, the result has the amended
     * cache's name.
     */
    public @Nullable CacheInfo cache(long cacheId) {
        CacheData data = data(cacheId);
        if (data == null) {
            return null;
        }
        CacheDefinition first = data.info().definition();
        String amended = Amendment.of(first);
        return amended == null
                ? inForce(data.info())
                : new CacheInfo(
                        cacheId,
                        new CacheDefinition(
                                amended, first.expiry(), first.maxEntries(), first.maxBytes(), first.attributes()));
    }

    private CacheInfo inForce(CacheInfo info) {
        return amended.getOrDefault(info.id(), info);
    }

    /** Returns the number of caches, excluding amendments. */
    public int count() {
        return names.size() - amendments.values().stream().mapToInt(List::size).sum();
    }

    /** Returns all caches with their effective definitions, oldest first. */
    public List<CacheInfo> caches() {
        return Amendment.inForce(definitions());
    }

    /** Returns all caches with their original definitions, and the {@link Amendment}s, oldest first. */
    public List<CacheInfo> definitions() {
        List<CacheInfo> all = new ArrayList<>();
        all().forEach(data -> all.add(data.info()));
        all.removeIf(info -> Partition.isPartitionId(info.id()));
        return all;
    }

    /** Like {@link #caches}, but with this shard's partition, and its share of the bounds, in place of each partitioned cache. */
    public List<CacheInfo> storedCaches() {
        List<CacheInfo> stored = new ArrayList<>(caches());
        stored.removeIf(info -> shards.isPartitioned(info.id()));
        shards.all().forEach(partition -> stored.add(inForce(partition.info())));
        return stored;
    }

    /** Returns the number of {@link #storedCaches} without listing them. */
    public int storedCount() {
        return count()
                + (int) shards.all().stream()
                        .filter(partition -> !exists(-partition.info().id()))
                        .count();
    }

    /** Returns a counter that changes whenever an effective definition may have changed. */
    public long timesAmended() {
        return timesAmended;
    }

    private void amended(long cacheId, List<CacheInfo> now) {
        if (now.isEmpty()) {
            amendments.remove(cacheId);
        } else {
            amendments.put(cacheId, List.copyOf(now));
        }
        CacheData data = data(cacheId);
        if (data == null || Partition.isPartitionId(cacheId)) {
            countAmendment();
            return;
        }
        CacheInfo inForce = Amendment.inForce(data.info(), now);
        redefine(inForce);
        PartitionData partition = shards.data(Partition.idOf(cacheId));
        if (partition != null) {
            partition.setBounds(
                    inForce.definition().maxEntries(), inForce.definition().maxBytes());
        }
    }

    /** Sets the effective definition of an existing cache. */
    void redefine(CacheInfo inForce) {
        CacheReader cache = Objects.requireNonNull(caches.get(inForce.id()));
        amended.put(inForce.id(), inForce);
        cache.bounded(inForce.definition().isBounded());
        Objects.requireNonNull(cache.data()).footprint().redefined(inForce.definition());
        countAmendment();
    }

    /** Returns the timestamp of the last {@link ShardCommand.Trim} of a partition that this replica has applied; 0 for none. */
    public long lastTrim(long partitionId) {
        PartitionData partition = shards.data(partitionId);
        return partition == null ? 0 : partition.lastTrim();
    }

    private void countAmendment() {
        long before = timesAmended; // single writer
        timesAmended = before + 1;
    }

    boolean hasName(String name) {
        return names.containsKey(name);
    }

    public boolean exists(long cacheId) {
        return caches.containsKey(cacheId);
    }

    /**
     * Returns the entry of a key unless it has expired by the replicated clock; null if there is none, or no such
     * cache.
     */
    public @Nullable Entry get(long cacheId, Bytes key) {
        CacheReader reader = caches.get(cacheId);
        return reader == null ? null : reader.get(key);
    }

    /** Returns the reader of a cache, or null if there is no such cache. */
    public @Nullable CacheReader reader(long cacheId) {
        return caches.get(cacheId);
    }

    /**
     * Returns a weakly consistent view of a cache's keys: a key that exists throughout is seen once. Empty for an
     * unknown cache.
     */
    public Collection<Bytes> keys(long cacheId) {
        CacheData cache = data(cacheId);
        return cache == null ? List.of() : cache.entries().keySet();
    }

    /** Returns the number of entries, including expired ones not yet removed; 0 for an unknown cache. */
    public int size(long cacheId) {
        CacheData cache = data(cacheId);
        return cache == null ? 0 : cache.size();
    }

    /**
     * Returns the size of a cache's keys and values in bytes; 0 for an unknown cache. Another thread may see a stale
     * value.
     */
    public long bytes(long cacheId) {
        CacheData cache = data(cacheId);
        return cache == null ? 0 : cache.bytes();
    }

    /**
     * Returns a lower bound on the next expiry time, or {@link Expiry#NEVER}. It is too early if that entry has since
     * been removed, and is recomputed when reached. Writer thread only.
     */
    public long nextDeadline() {
        return nextDeadline;
    }

    void advance(long stamp) {
        lastStamp = stamp;
    }

    void expireDue(long stamp, int limit, List<Change> changes) {
        history.prune(stamp);
        if (nextDeadline > Stamp.millis(stamp)) {
            return;
        }
        softLocks.expireDue(stamp);
        int left = limit;
        transfers.values().removeIf(transfer -> transfer.deadlineMillis() <= Stamp.millis(stamp));
        long next = softLocks.nextDeadline();
        for (ChunkedTransfer transfer : transfers.values()) {
            next = Math.min(next, transfer.deadlineMillis());
        }
        for (CacheData cache : all()) {
            left -= cache.expireDue(stamp, left, changes);
            next = Math.min(next, cache.nextDeadline());
        }
        nextDeadline = next;
    }

    /** Schedules an expiry pass no later than this time. */
    void dueBy(long millis) {
        nextDeadline = Math.min(nextDeadline, millis);
    }

    private CacheData empty(CacheInfo info, Revisions revisions) {
        boolean isRegion = CacheDefinition.isRegion(info.definition().name());
        return new CacheData(
                info,
                new CacheData.Owner() {
                    // A region's loads and fills carry no TTL, so only the replicas can apply a changed one.
                    @Override
                    public ExpiryRule expiryRule() {
                        CacheInfo deciding = isRegion && level >= FeatureLevel.REGION_TTL ? inForce(info) : info;
                        return deciding.definition().expiry();
                    }

                    @Override
                    public boolean hasInheritedExtensions() {
                        ExpiryRule rule = inForce(info).definition().expiry();
                        return level >= FeatureLevel.EXACT_EXPIRY
                                && !rule.onAccess().equals(Expiry.UNCHANGED)
                                && rule.onUpdate().equals(Expiry.UNCHANGED);
                    }

                    @Override
                    public int holdsOf(LockId id, Bytes key) {
                        return softLocks.holdsOf(id, new Slot(info.id(), key));
                    }

                    @Override
                    public void scheduleExpiry(long millis) {
                        dueBy(millis);
                    }

                    @Override
                    public void recordAbsentWrite(Bytes key, long written) {
                        recordWrite(info.id(), key, written);
                    }

                    @Override
                    public long lastAbsentWrite(Bytes key) {
                        return history.lastWrite(info.id(), key);
                    }

                    @Override
                    public void recordLoad(Bytes key, long lastWrite, long stamp) {
                        loads.record(new Slot(info.id(), key), lastWrite, stamp);
                    }

                    @Override
                    public boolean isRecordedAfter(Bytes key, long stamp) {
                        return history.isRecordedAfter(info.id(), key, stamp);
                    }

                    @Override
                    public boolean isUnwrittenSince(Bytes key, long stamp) {
                        return level >= FeatureLevel.GUARDED_LOADS && history.isUnwrittenSince(info.id(), key, stamp);
                    }
                },
                revisions,
                footprint);
    }

    @Nullable
    CacheData data(long cacheId) {
        CacheReader cache = caches.get(cacheId);
        return cache == null ? null : cache.data();
    }

    /** Returns all caches, oldest first. */
    List<CacheData> all() {
        List<CacheData> all = new ArrayList<>(caches.size());
        for (CacheReader cache : caches.values()) {
            CacheData data = cache.data();
            if (data != null) { // null while it is being destroyed
                all.add(data);
            }
        }
        return all;
    }

    /** Adds an empty cache, on creation or from a snapshot. */
    CacheData restore(CacheInfo info) {
        Revisions revisions = new Revisions();
        CacheData data = empty(info, revisions);
        caches.put(info.id(), new CacheReader(this, data, revisions));
        if (!Partition.isPartitionId(info.id())) {
            names.put(info.definition().name(), info);
        }
        footprint.add(Footprint.Counter.CACHES, Footprint.CACHE_BYTES);
        if (Amendment.of(info.definition()) != null) {
            long amended = Amendment.cacheId(info.definition());
            List<CacheInfo> own = new ArrayList<>(amendments.getOrDefault(amended, List.of()));
            own.add(info);
            amended(amended, own);
        }
        return data;
    }

    Outcome create(CacheDefinition definition, long stamp) {
        CacheInfo existing = names.get(definition.name());
        if (existing != null) {
            return new Outcome(Outcome.Status.FAILED, existing.id(), null, existing.id());
        }
        CacheInfo info = new CacheInfo(stamp, definition);
        restore(info);
        if (level >= FeatureLevel.PARTITIONED_CACHES
                && definition.isPartitioned()
                && Amendment.of(definition) == null) {
            shards.created(info);
        }
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    Outcome destroy(long cacheId, long stamp, List<Change> changes) {
        CacheReader cache = caches.get(cacheId);
        CacheData data = cache == null ? null : cache.data();
        if (cache == null || data == null) {
            return Outcome.NO_CACHE;
        }
        data.footprint().release();
        footprint.add(Footprint.Counter.GUARDS, -guardBytes(cacheId));
        footprint.add(Footprint.Counter.CACHES, -Footprint.CACHE_BYTES);
        if (Partition.isPartitionId(cacheId)) {
            shards.destroyed(cacheId);
        } else {
            names.remove(data.info().definition().name());
        }
        caches.remove(cacheId);
        cache.replace(null);
        amended.remove(cacheId);
        if (Amendment.of(data.info().definition()) != null) {
            long amended = Amendment.cacheId(data.info().definition());
            amended(
                    amended,
                    amendments.getOrDefault(amended, List.of()).stream()
                            .filter(info -> info.id() != cacheId)
                            .toList());
        }
        changes.add(new Change(Change.Kind.DESTROYED, cacheId, Bytes.EMPTY, null, null, stamp));
        if (shards.isPartitioned(cacheId)) {
            destroy(Partition.idOf(cacheId), stamp, changes);
        }
        return new Outcome(Outcome.Status.HELD, cacheId, null, 0);
    }

    Outcome clear(long cacheId, long stamp, List<Change> changes) {
        CacheReader cache = caches.get(cacheId);
        CacheData data = cache == null ? null : cache.data();
        if (cache == null || data == null) {
            return Outcome.NO_CACHE;
        }
        data.validator().clear(stamp);
        data.validator().versionFloors().dropPrefix(Bytes.EMPTY);
        CacheData empty = empty(data.info(), cache.revisions()).withValidator(data.validator());
        if (level >= FeatureLevel.GUARDED_LOADS) {
            empty.locks().putAll(data.locks()); // their holders may be writing to a database
        }
        data.footprint().release();
        empty.footprint().redefined(inForce(data.info()).definition());
        cache.countClear(Bytes.EMPTY);
        cache.replace(empty);
        changes.add(new Change(Change.Kind.CLEARED, cacheId, Bytes.EMPTY, null, null, stamp));
        return new Outcome(Outcome.Status.HELD, 0, null, 0);
    }

    SoftLocks softLocks() {
        return softLocks;
    }

    Map<ClientId, Session> sessions() {
        return sessions;
    }

    void open(ClientId client, Session session) {
        sessions.put(client, session);
        footprint.add(Footprint.Counter.SESSIONS, session.heapBytes());
    }

    Outcome register(long stamp) {
        open(ClientId.of(stamp), new Session(0, Stamp.millis(stamp)));
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    /** Returns the read leases in the snapshot that this state was loaded from: their milliseconds by holder. Writer thread only. */
    public SortedMap<String, Long> leases() {
        return leases;
    }

    SortedMap<Long, ChunkedTransfer> transfers() {
        return transfers;
    }

    /**
     * Returns the command that this last chunk will complete when applied, regardless of the entries before it; null if
     * the transfer will fail. Thread-safe.
     *
     * @throws IllegalStateException if that is not known yet, because earlier chunks may be in flight
     * @throws RuntimeException from the {@link CommandReader} if the chunks are not a valid command
     */
    public @Nullable Command completedBy(Command.Part last) {
        if (last.index() == 0) {
            return reader.read(last.content());
        }
        // Read the clock first: a transfer that starts after this has a later timestamp as its id.
        boolean begun = last.transfer() < lastStamp;
        ChunkedTransfer transfer = transfers.get(last.transfer());
        if (transfer != null && transfer.isNext(last.index(), last.count())) {
            return transfer.completedWith(last.content(), reader);
        }
        if (transfer == null ? !begun : transfer.count() == last.count()) {
            throw new IllegalStateException("chunks are missing before the last chunk of transfer " + last.transfer());
        }
        return null;
    }

    /** Returns the first chunk of this chunk's command; null if it has not been applied. Thread-safe. */
    public @Nullable Bytes firstChunkOf(Command.Part part) {
        if (part.index() == 0) {
            return part.content();
        }
        ChunkedTransfer transfer = transfers.get(part.transfer());
        return transfer == null ? null : transfer.parts().stream().findFirst().orElse(null);
    }

    /** Returns the bytes received so far of this chunk's command, including this chunk. Thread-safe. */
    public long bytesWith(Command.Part part) {
        ChunkedTransfer before = part.index() == 0 ? null : transfers.get(part.transfer());
        return part.content().length() + (before == null ? 0 : before.bytes());
    }

    /** Returns an upper bound on the final size of all incomplete chunked commands, in bytes. Thread-safe. */
    public long transferBytes() {
        return transfers.isEmpty()
                ? 0
                : transfers.values().stream()
                        .mapToLong(ChunkedTransfer::expectedBytes)
                        .sum();
    }

    List<Outcome> receive(Command.Part part, long stamp, List<Change> changes) {
        long now = Stamp.millis(stamp);
        transfers.values().removeIf(transfer -> transfer.deadlineMillis() <= now);
        long id = part.index() == 0 ? stamp : part.transfer();
        if (part.index() == 0) {
            transfers.put(id, new ChunkedTransfer(part.count(), now + TRANSFER_MILLIS));
            dueBy(now + TRANSFER_MILLIS);
        }
        ChunkedTransfer transfer = transfers.get(id);
        if (transfer == null || !transfer.isNext(part.index(), part.count())) {
            return List.of(new Outcome(Outcome.Status.FAILED, 0, null, 0));
        }
        if (!part.isLast()) {
            transfer.add(part.content());
            return List.of(new Outcome(Outcome.Status.HELD, 0, null, id));
        }
        transfers.remove(id);
        return transfer.completedWith(part.content(), reader).applyTo(this, stamp, changes);
    }
}
