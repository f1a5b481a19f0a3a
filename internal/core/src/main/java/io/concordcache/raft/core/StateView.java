package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.SlotWriteTimes;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a {@link CacheMachine}, in a defined order: sessions by last use; leases by holder;
 * transfers, caches and soft locks by id; keys as unsigned bytes. One other thread may read it while entries are
 * applied. {@link #close()} stops the state machine from retaining entries for it.
 */
public final class StateView implements AutoCloseable {

    /** Receives the contents of a view, in order. */
    public interface Visitor<X extends Exception> {
        /** Called first, and only above {@link FeatureLevel#INITIAL}. Any key may have been written at the floor. */
        default void level(int level, long historyFloor) throws X {}

        /** Receives the last write of a key without an entry. The call order determines its generation. */
        default void absentKey(int hash, long written) throws X {}

        void session(ClientId client, long acknowledged, long usedAtMillis) throws X;

        void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) throws X;

        void lease(String holder, long millis) throws X;

        /** Receives the chunks of a transfer, in order. */
        void transferPart(long id, int count, long deadlineMillis, Bytes content) throws X;

        /** Called before the caches, unless the group was never part of a sharded cluster. */
        default void shard(ShardIdentity identity) throws X {}

        /** Called before the caches, unless it is empty. */
        default void shardRecovery(ShardRecoveryState recovery) throws X {}

        void cache(CacheInfo info) throws X;

        /** Follows {@link #cache} if that is a partition. */
        default void partition(long partitionId, Partition partition) throws X {}

        /** Receives the {@link SlotWriteTimes} of a partition, if it has any. */
        default void writeTimes(long partitionId, Bytes times) throws X {}

        /** Receives the chunks that an incoming move has staged, in order. */
        default void staged(long partitionId, SlotChunk chunk) throws X {}

        void lock(long cacheId, Bytes key, long token, long deadlineMillis) throws X;

        /** Receives a cache's load validator. Its last writes follow, in eviction order. */
        default void guard(long cacheId, long floor) throws X {}

        default void lastWrite(long cacheId, Bytes key, long stamp) throws X {}

        default void prefixFloor(long cacheId, Bytes prefix, long stamp) throws X {}

        /** Called in eviction order. */
        default void versionFloor(long cacheId, Bytes key, long rowVersion, long deadlineMillis) throws X {}

        void entry(long cacheId, Bytes key, Entry entry) throws X;

        /** Called after all caches. */
        default void softLock(LockId id, long deadlineMillis, long ttlMillis, List<Slot> slots, List<Long> caches)
                throws X {}

        /** Follows {@link #softLock} if that lock holds prefixes. */
        default void lockedPrefixes(LockId id, List<Slot> prefixes) throws X {}

        /** Called after all soft locks. */
        default void contended(long cacheId, Bytes key) throws X {}

        default void endedLock(LockId id, long forgetAtMillis) throws X {}
    }

    private record CacheView(
            CacheData data, int size, RetainedEntries retained, SortedMap<Bytes, CacheData.Lock> locks) {

        void close() {
            data.stopRetaining();
            retained.close();
        }
    }

    private record PartitionView(
            CacheInfo info,
            Partition partition,
            List<SlotChunk> staged,
            @Nullable Bytes writeTimes) {}

    private final CacheState state;
    private final ShardIdentity identity;
    private final ShardRecoveryState recovery;
    private final Map<Long, PartitionView> partitions = new TreeMap<>();
    private final AtomicLong retainedBytes = new AtomicLong();
    /** Why this view can no longer be visited; null while it is open. */
    private volatile @Nullable String ended;

    private final long lastStamp;
    private final int level;
    private final long historyFloor;
    private final List<WriteHistory.Generation> history;
    private final Map<ClientId, Session> sessions = new LinkedHashMap<>();
    private final SortedMap<String, Long> leases;
    private final SortedMap<Long, ChunkedTransfer> transfers = new TreeMap<>();
    /** The caches that have not been drained yet. */
    private final Queue<CacheView> caches = new ConcurrentLinkedQueue<>();

    private final SortedMap<Long, PutFromLoadValidator> guards = new TreeMap<>();
    private final SortedMap<LockId, SoftLocks.Lock> softLocks;
    private final Map<LockId, Long> endedLocks;

    StateView(CacheState state, Map<String, Long> leases) {
        this.state = state;
        lastStamp = state.lastStamp();
        level = state.level();
        identity = state.shards().identity();
        recovery = state.shards().recovery().current();
        state.shards()
                .all()
                .forEach(data -> partitions.put(
                        data.info().id(),
                        new PartitionView(data.info(), data.partition(), data.staged(), data.writeTimes(SlotSet.ALL))));
        historyFloor = state.history().floor();
        history = state.history().view();
        state.sessions().forEach((client, session) -> sessions.put(client, session.copy()));
        this.leases = new TreeMap<>(leases);
        state.transfers().forEach((id, transfer) -> transfers.put(id, transfer.copy()));
        for (CacheData data : state.all()) {
            RetainedEntries retained = new RetainedEntries(lastStamp, state.footprint(), retainedBytes);
            data.startRetaining(retained);
            caches.add(new CacheView(data, data.size(), retained, new TreeMap<>(data.locks())));
            PutFromLoadValidator guard = data.validatorOrNull();
            if (guard != null) {
                guards.put(data.info().id(), guard.copy());
            }
        }
        softLocks = state.softLocks().copy();
        endedLocks = new LinkedHashMap<>(state.softLocks().ended());
    }

    public long lastStamp() {
        return lastStamp;
    }

    /** Returns the {@link FeatureLevel} of the state. */
    public int level() {
        return level;
    }

    /** Returns whether the state is that of an added shard, or has partitioned caches. */
    public boolean isSharded() {
        return identity.isDataShard() || !partitions.isEmpty();
    }

    /** Returns the estimated heap, in bytes, of the entries that only this view retains. Thread-safe. */
    public long retainedBytes() {
        return retainedBytes.get();
    }

    /**
     * Passes the whole view to the visitor; may be called repeatedly.
     *
     * @throws CancellationException if the view is closed or cancelled, or its state machine released, before the end
     */
    public <X extends Exception> void visit(Visitor<X> visitor) throws X {
        visit(visitor, false);
    }

    /** Like {@link #visit}, but releases entries as they are visited, and closes the view. */
    public <X extends Exception> void drain(Visitor<X> visitor) throws X {
        try {
            visit(visitor, true);
        } finally {
            close();
        }
    }

    private <X extends Exception> void visit(Visitor<X> visitor, boolean isLast) throws X {
        if (level > FeatureLevel.INITIAL) {
            visitor.level(level, historyFloor);
        }
        for (WriteHistory.Generation generation : history) {
            for (int hash : generation.sortedHashes()) {
                visitor.absentKey(hash, generation.stamp(hash));
            }
        }
        for (Map.Entry<ClientId, Session> of : sessions.entrySet()) {
            Session session = of.getValue();
            visitor.session(of.getKey(), session.acknowledged(), session.usedAtMillis());
            for (Map.Entry<Long, List<List<Outcome>>> kept : session.outcomes().entrySet()) {
                visitor.outcomes(of.getKey(), kept.getKey(), kept.getValue());
            }
        }
        for (Map.Entry<String, Long> of : leases.entrySet()) {
            visitor.lease(of.getKey(), of.getValue());
        }
        for (Map.Entry<Long, ChunkedTransfer> of : transfers.entrySet()) {
            ChunkedTransfer transfer = of.getValue();
            for (Bytes part : transfer.parts()) {
                visitor.transferPart(of.getKey(), transfer.count(), transfer.deadlineMillis(), part);
            }
        }
        if (!identity.equals(ShardIdentity.NONE)) {
            visitor.shard(identity);
        }
        if (!recovery.equals(ShardRecoveryState.NONE)) {
            visitor.shardRecovery(recovery);
        }
        for (Iterator<CacheView> each = caches.iterator(); each.hasNext(); ) {
            CacheView cache = each.next();
            CacheInfo info = cache.data().info();
            PartitionView partition = partitions.get(info.id());
            visitor.cache(partition == null ? info : partition.info());
            if (partition != null) {
                visitor.partition(info.id(), partition.partition());
                if (partition.writeTimes() != null) {
                    visitor.writeTimes(info.id(), partition.writeTimes());
                }
                for (SlotChunk chunk : partition.staged()) {
                    visitor.staged(info.id(), chunk);
                }
            }
            for (Map.Entry<Bytes, CacheData.Lock> lock : cache.locks().entrySet()) {
                visitor.lock(
                        info.id(),
                        lock.getKey(),
                        lock.getValue().token(),
                        lock.getValue().deadlineMillis());
            }
            PutFromLoadValidator guard = guards.get(info.id());
            if (guard != null) {
                visitor.guard(info.id(), guard.floor());
                for (Map.Entry<Bytes, Long> written : guard.lastWrites().entrySet()) {
                    visitor.lastWrite(info.id(), written.getKey(), written.getValue());
                }
                for (Map.Entry<Bytes, Long> written : guard.prefixFloors().entrySet()) {
                    visitor.prefixFloor(info.id(), written.getKey(), written.getValue());
                }
                for (Map.Entry<Bytes, VersionFloors.Floor> of :
                        guard.versionFloors().all().entrySet()) {
                    VersionFloors.Floor floor = of.getValue();
                    visitor.versionFloor(info.id(), of.getKey(), floor.rowVersion(), floor.deadlineMillis());
                }
            }
            visitEntries(visitor, cache, isLast);
            if (isLast) {
                each.remove();
                cache.close();
            }
        }
        visitSoftLocks(visitor);
        checkOpen();
    }

    private <X extends Exception> void visitEntries(Visitor<X> visitor, CacheView cache, boolean isLast) throws X {
        RetainedEntries retained = cache.retained();
        PartitionView partition = partitions.get(cache.data().info().id());
        Bytes previous = null;
        ListIterator<Bytes> keys =
                retained.sortedKeys(cache.data().entries(), cache.size()).listIterator();
        while (keys.hasNext()) {
            Bytes key = keys.next();
            keys.set(Bytes.EMPTY); // lets the GC collect a key that the cache has removed
            if (previous != null && key.equals(previous)) {
                continue;
            }
            previous = key;
            Entry entry = retained.get(key, cache.data().get(key));
            checkOpen();
            if (isLast) {
                retained.pass(key);
            }
            // An entry that has arrived since the view was opened has an old version.
            if (entry != null
                    && (partition == null || partition.partition().owned().containsKey(key))) {
                visitor.entry(cache.data().info().id(), key, entry);
            }
        }
    }

    /** Call after a read: the reason is set before any data is released. */
    private void checkOpen() {
        String why = state.isReleased() ? "the state was replaced while it was being read" : ended;
        if (why != null) {
            throw new CancellationException(why);
        }
    }

    private <X extends Exception> void visitSoftLocks(Visitor<X> visitor) throws X {
        for (Map.Entry<LockId, SoftLocks.Lock> of : softLocks.entrySet()) {
            SoftLocks.Lock lock = of.getValue();
            visitor.softLock(
                    of.getKey(),
                    lock.deadlineMillis(),
                    lock.ttlMillis(),
                    List.copyOf(lock.slots()),
                    List.copyOf(lock.caches()));
            if (!lock.prefixes().isEmpty()) {
                visitor.lockedPrefixes(of.getKey(), List.copyOf(lock.prefixes()));
            }
        }
        for (Map.Entry<Long, PutFromLoadValidator> of : guards.entrySet()) {
            for (Bytes key : of.getValue().contended()) {
                visitor.contended(of.getKey(), key);
            }
        }
        for (Map.Entry<LockId, Long> of : endedLocks.entrySet()) {
            visitor.endedLock(of.getKey(), of.getValue());
        }
    }

    /** Closes the view from any thread; a visit fails with this reason. */
    public synchronized void cancel(String why) {
        if (ended == null) {
            ended = why;
        }
        for (CacheView cache = caches.poll(); cache != null; cache = caches.poll()) {
            cache.close();
        }
    }

    @Override
    public void close() {
        cancel("the view is closed");
    }
}
