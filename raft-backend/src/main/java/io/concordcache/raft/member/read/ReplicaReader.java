package io.concordcache.raft.member.read;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.member.memory.Evictor;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads from a member's replica, at the consistency that {@link ReadConsistency} enforces. Thread-safe. */
public final class ReplicaReader {
    private static final int EXPORT_BYTES = 256 << 10;
    private static final Entry CHANGED = Entry.of(Bytes.EMPTY, Long.MIN_VALUE, Expiry.NEVER);

    private final ReadConsistency consistency;
    private final Replica replica;
    private final Evictor evictor;
    private final boolean singleNode;
    private final Supplier<ShardGroup> group;

    /** @param singleNode whether this member is a single node */
    public ReplicaReader(
            ReadConsistency consistency,
            Replica replica,
            Evictor evictor,
            boolean singleNode,
            Supplier<ShardGroup> group) {
        this.group = group;
        this.consistency = consistency;
        this.replica = replica;
        this.evictor = evictor;
        this.singleNode = singleNode;
    }

    public MemberReader reader(long cacheId) {
        return new MemberReader(consistency, replica, cacheId, singleNode, evictor);
    }

    /** The entries of an atomic read, which include all changes up to this log index. */
    public record Found(List<@Nullable Entry> entries, long index) {}

    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return getAll(cacheId, keys, level, keys.size()).entries();
    }

    /**
     * Reads several keys.
     *
     * @param wanted how many of the first keys the application reads. The others are only revalidated: they do not count as accessed, and
     *     one that is being written or belongs to another shard yields a version that no entry has, so that it neither delays nor fails the read
     */
    public Found getAll(long cacheId, List<Bytes> keys, ReadLevel level, int wanted) {
        keepLeaseAlive(level, wanted);
        return Partition.isPartitionId(cacheId)
                ? consistency.readOwned(cacheId, keys.subList(0, wanted), () -> lookUpAll(cacheId, keys, level, wanted))
                : lookUpAll(cacheId, keys, level, wanted);
    }

    private void keepLeaseAlive(ReadLevel level, int wanted) {
        if (level == ReadLevel.LINEARIZABLE && wanted > 0 && !singleNode) {
            replica.stateMachine().leases().recentReads().record(LeaseClock.nanos());
        }
    }

    private Found lookUpAll(long cacheId, List<Bytes> all, ReadLevel level, int wanted) {
        List<Bytes> keys = all.subList(0, wanted);
        RatisStateMachine from =
                consistency.awaitReadable(level, leases -> leases.mayReadAll(cacheId, all, LeaseClock.nanos()));
        long index = visibleIndex(from);
        List<@Nullable Entry> entries = readAll(from, cacheId, keys, level);
        if (level == ReadLevel.LINEARIZABLE && !from.leases().areSettled(cacheId, keys, entries)) {
            entries = consistency.readSettled(
                    from,
                    () -> readAll(from, cacheId, keys, level),
                    found -> from.leases().areSettled(cacheId, keys, found));
        }
        consistency.checkExists(cacheId);
        recordAccess(cacheId, keys, entries);
        if (wanted < all.size()) {
            entries = new ArrayList<>(entries);
            addRevalidated(from, cacheId, all.subList(wanted, all.size()), entries);
        }
        return new Found(entries, index);
    }

    private void addRevalidated(RatisStateMachine from, long cacheId, List<Bytes> keys, List<@Nullable Entry> into) {
        List<@Nullable Entry> entries = stored(from, cacheId, keys);
        // A change of ownership during the read counts as a write of the whole partition, which prevents the
        // registration.
        Partition partition = from.state().shards().partition(cacheId);
        for (int i = 0; i < keys.size(); i++) {
            Bytes key = keys.get(i);
            boolean isOwned = partition == null || partition.ownedSince(partition, List.of(key));
            into.add(
                    isOwned && from.leases().isSettled(cacheId, key, entries.get(i) == null)
                            ? entries.get(i)
                            : CHANGED);
        }
    }

    /** As {@link #getAll} at level {@link ReadLevel#LINEARIZABLE}, but returns null if that would block. */
    public @Nullable Found tryGetAll(long cacheId, List<Bytes> keys, int wanted) {
        keepLeaseAlive(ReadLevel.LINEARIZABLE, wanted);
        return Partition.isPartitionId(cacheId)
                ? consistency.<@Nullable Found>readOwned(cacheId, keys, () -> tryLookUpAll(cacheId, keys, wanted))
                : tryLookUpAll(cacheId, keys, wanted);
    }

    private @Nullable Found tryLookUpAll(long cacheId, List<Bytes> keys, int wanted) {
        RatisStateMachine from = replica.stateMachine();
        if (replica.unreadable() != null
                || !(from.leases().mayReadAll(cacheId, keys, LeaseClock.nanos()) || replica.isSoleMemberAndLeader())
                || !from.state().exists(cacheId)
                || from.state().shards().isPartitioned(cacheId)) {
            return null;
        }
        long index = visibleIndex(from);
        CacheState state = from.state();
        List<@Nullable Entry> entries = from.getAll(cacheId, keys);
        boolean isLate =
                entries.stream().anyMatch(entry -> entry != null && consistency.mayBeExpired(entry.expiresAtMillis()));
        if (isLate || state.isReleased() || !from.leases().areSettled(cacheId, keys, entries)) {
            return null;
        }
        recordAccess(cacheId, keys, entries.subList(0, wanted));
        return new Found(entries, index);
    }

    /**
     * Returns an index whose changes a read now sees. The leases admit readers just before the applied index advances; they are ahead of
     * the state only while a snapshot is being restored, and then also ahead of the newest index.
     */
    private static long visibleIndex(RatisStateMachine from) {
        return Math.max(from.applied().get(), Math.min(from.leases().applied(), from.newestIndex()));
    }

    private void recordAccess(long cacheId, List<Bytes> keys, List<@Nullable Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i) != null) {
                evictor.recordAccess(cacheId, keys.get(i));
            }
        }
    }

    private List<@Nullable Entry> readAll(RatisStateMachine from, long cacheId, List<Bytes> keys, ReadLevel level) {
        List<@Nullable Entry> entries = stored(from, cacheId, keys);
        if (entries.stream().noneMatch(entry -> entry != null && consistency.mayBeExpired(entry.expiresAtMillis()))) {
            return entries;
        }
        if (level == ReadLevel.EVENTUAL) {
            return entries.stream()
                    .<@Nullable Entry>map(
                            entry -> entry == null || consistency.isExpired(entry.expiresAtMillis()) ? null : entry)
                    .toList();
        }
        consistency.advanceTime();
        return stored(from, cacheId, keys);
    }

    private List<@Nullable Entry> stored(RatisStateMachine from, long cacheId, List<Bytes> keys) {
        return consistency.readLoaded(from, state -> from.getAll(cacheId, keys));
    }

    /** Returns a weakly consistent iterator over the keys of a cache. */
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        consistency.awaitReady(level);
        consistency.checkExists(cacheId);
        if (Partition.isPartitionId(cacheId)) {
            var _ = consistency.readOwned(cacheId, List.of(), () -> true); // fails on a suspended shard
        }
        return consistency.readLoaded(
                readable(), state -> new KeyIterator(state, state.keys(cacheId).iterator()));
    }

    /** Throws instead of ending early when its state is released. */
    private record KeyIterator(CacheState state, Iterator<Bytes> keys) implements Iterator<Bytes> {
        @Override
        public boolean hasNext() {
            boolean more = keys.hasNext();
            if (!more && state.isReleased()) {
                throw new StoreUnavailableException(
                        "not all keys were read: this member replaced its state meanwhile; iterate again");
            }
            return more;
        }

        @Override
        public Bytes next() {
            return keys.next();
        }
    }

    private RatisStateMachine readable() {
        return consistency.awaitReadable(ReadLevel.EVENTUAL, leases -> true);
    }

    public long size(long cacheId) {
        return consistency.readLoaded(readable(), state -> state.size(cacheId));
    }

    public @Nullable CacheInfo cache(String name) {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        return replica.state().cache(name);
    }

    /** A cache that this replica lacks may not have been replicated yet, so its absence is confirmed with a quorum. */
    public @Nullable CacheInfo cache(String name, ReadLevel level) {
        consistency.awaitReady(level);
        CacheInfo local = replica.state().cache(name);
        return local != null || level == ReadLevel.LINEARIZABLE ? local : cache(name);
    }

    public List<CacheInfo> caches() {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        return replica.state().caches();
    }

    /** As {@link io.concordcache.raft.store.CacheStore#caches(Set)}. */
    public List<CacheInfo> caches(Set<String> names) {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        return names.stream()
                .map(replica.state()::cache)
                .filter(Objects::nonNull)
                .toList();
    }

    /** As {@link io.concordcache.raft.store.CacheStore#shardState}. */
    public ShardState shardState() {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        if (replica.mayBeRolledBack()) {
            consistency.advanceTime(); // the leader suspends the shard first, if it must
        }
        return localShardState();
    }

    /** Returns the shard state of this replica, which may lag. Does not block. */
    public ShardState localShardState() {
        long now = consistency.nowMillis();
        return replica.state().shards().describe(now, group.get(), now - System.currentTimeMillis());
    }

    /** As {@link io.concordcache.raft.store.CacheStore#exportSlots}. */
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        CacheState state = replica.state();
        SlotChunk chunk = state.shards().export(partitionId, move, after, EXPORT_BYTES);
        return state.isReleased() ? null : chunk;
    }

    /** Returns the applied index, which is at least the index of every write acknowledged before the call. */
    public long acknowledgedIndex() {
        consistency.awaitReady(ReadLevel.LINEARIZABLE);
        return replica.stateMachine().applied().get();
    }
}
