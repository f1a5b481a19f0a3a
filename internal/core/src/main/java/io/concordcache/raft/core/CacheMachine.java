package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.shard.SlotWriteTimes;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The replicated state machine: applies log entries in order. Deterministic. Confined to one thread, except for the
 * read methods of its {@link #state()}.
 */
public final class CacheMachine {
    /**
     * A session expires, with its outcomes, after this idle time on the replicated clock. Even if that clock jumps, no
     * entry is applied twice: entries of an expired session are not applied at all.
     */
    static final long SESSION_IDLE_MILLIS = 3_600_000;

    /** The most expired entries that one log entry removes. The rest are already invisible to readers and writers. */
    static final int EXPIRED_PER_LOG_ENTRY = 10_000;

    private final CacheState state;

    /** Creates an empty state machine that decodes chunked commands with {@code reader}. */
    public CacheMachine(CommandReader reader) {
        this(reader, HeapLayout.COMPRESSED);
    }

    /** Creates an empty state machine whose {@link Footprint} is estimated for the given layout. */
    public CacheMachine(CommandReader reader, HeapLayout layout) {
        state = new CacheState(reader, new Footprint(layout));
    }

    public CacheState state() {
        return state;
    }

    /** Applies one entry. A failed command is reported as an outcome, never thrown. */
    public Applied apply(LogEntry entry) {
        Applied applied = applyOnce(entry);
        state.countHistory();
        return applied;
    }

    private Applied applyOnce(LogEntry entry) {
        List<Change> changes = new ArrayList<>();
        tick(entry.leaderMillis(), changes);
        long now = Stamp.millis(state.lastStamp());
        expireIdleSessions(now);

        if (entry.client().equals(ClientId.NONE)) {
            return new Applied(Applied.Result.APPLIED, run(entry, changes), changes);
        }
        Session session = state.sessions().get(entry.client());
        if (session == null) {
            return new Applied(Applied.Result.CLIENT_UNKNOWN, List.of(), changes);
        }
        if (entry.sequence() <= session.acknowledged()) {
            return new Applied(Applied.Result.FORGOTTEN, List.of(), changes);
        }
        List<List<Outcome>> known = session.recall(entry.sequence());
        if (known != null) {
            return new Applied(Applied.Result.REPEATED, known, changes);
        }
        long sessionBytes = session.heapBytes();
        session.touch(entry.acknowledged(), now);
        List<List<Outcome>> outcomes = run(entry, changes);
        session.remember(entry.sequence(), outcomes);
        state.footprint().add(Footprint.Counter.SESSIONS, session.heapBytes() - sessionBytes);
        return new Applied(Applied.Result.APPLIED, outcomes, changes);
    }

    private List<List<Outcome>> run(LogEntry entry, List<Change> changes) {
        List<List<Outcome>> outcomes = new ArrayList<>(entry.commands().size());
        for (Command command : entry.commands()) {
            long stamp = Stamp.next(state.lastStamp(), entry.leaderMillis());
            state.advance(stamp);
            outcomes.add(command.applyTo(state, stamp, changes));
        }
        return outcomes;
    }

    private void tick(long leaderMillis, List<Change> changes) {
        long stamp = Stamp.next(state.lastStamp(), leaderMillis);
        state.advance(stamp);
        state.expireDue(stamp, EXPIRED_PER_LOG_ENTRY, changes);
    }

    private void expireIdleSessions(long now) {
        Iterator<Session> oldestFirst = state.sessions().values().iterator();
        while (oldestFirst.hasNext()) {
            Session oldest = oldestFirst.next();
            if (oldest.usedAtMillis() > now - SESSION_IDLE_MILLIS) {
                return;
            }
            state.footprint().add(Footprint.Counter.SESSIONS, -oldest.heapBytes());
            oldestFirst.remove();
        }
    }

    /**
     * Returns a point-in-time view that another thread can write as a snapshot while entries are applied. Call it
     * between two entries; only one view may be open at a time.
     */
    public StateView view() {
        return view(state.leases());
    }

    /**
     * Like {@link #view()}, with the read leases that may be valid now.
     *
     * @param leases their remaining milliseconds, by holder
     */
    public StateView view(Map<String, Long> leases) {
        return new StateView(state, leases);
    }

    /**
     * Frees the cache entries even if this object is still referenced. Call it between two log entries, and apply none
     * afterwards. An open view fails. Definitions, feature level and clock stay readable, and the footprint stays
     * reserved for the next state.
     */
    public void release() {
        state.release();
    }

    /** Starts restoring a snapshot into an empty state machine. */
    public Restore restore(long lastStamp) {
        state.advance(lastStamp);
        return new Restore();
    }

    /** Restores a snapshot, in the order defined by {@link StateView}. */
    public final class Restore implements StateView.Visitor<RuntimeException> {
        private Restore() {}

        @Override
        public void level(int level, long historyFloor) {
            state.restoreLevel(level, historyFloor);
        }

        @Override
        public void absentKey(int hash, long written) {
            state.history().add(hash, written);
            state.countHistory();
        }

        @Override
        public void session(ClientId client, long acknowledged, long usedAtMillis) {
            state.open(client, new Session(acknowledged, usedAtMillis));
        }

        @Override
        public void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) {
            Session session = state.sessions().get(client);
            if (session == null) {
                throw new IllegalStateException("snapshot contains outcomes of an unknown session: " + client);
            }
            long before = session.heapBytes();
            session.remember(sequence, outcomes);
            state.footprint().add(Footprint.Counter.SESSIONS, session.heapBytes() - before);
        }

        @Override
        public void lease(String holder, long millis) {
            state.leases().put(holder, millis);
        }

        @Override
        public void transferPart(long id, int count, long deadlineMillis, Bytes content) {
            state.transfers()
                    .computeIfAbsent(id, unknown -> new ChunkedTransfer(count, deadlineMillis))
                    .add(content);
            state.dueBy(deadlineMillis);
        }

        @Override
        public void cache(CacheInfo info) {
            state.restore(info);
        }

        @Override
        public void shard(ShardIdentity identity) {
            state.shards().restore(identity);
        }

        @Override
        public void partition(long partitionId, Partition partition) {
            if (!Partition.isPartitionId(partitionId)) {
                throw new IllegalStateException("snapshot has slots of an ordinary cache: " + partitionId);
            }
            state.shards().add(existing(partitionId).info(), partition);
        }

        @Override
        public void shardRecovery(ShardRecoveryState recovery) {
            state.shards().recovery().set(recovery);
        }

        @Override
        public void writeTimes(long partitionId, Bytes times) {
            existingPartition(partitionId).useWriteTimes(SlotWriteTimes.of(times));
        }

        @Override
        public void staged(long partitionId, SlotChunk chunk) {
            existingPartition(partitionId).addStaged(chunk);
        }

        private PartitionData existingPartition(long partitionId) {
            PartitionData partition = state.shards().data(partitionId);
            if (partition == null) {
                throw new IllegalStateException("snapshot refers to an undefined partition: " + partitionId);
            }
            return partition;
        }

        @Override
        public void lock(long cacheId, Bytes key, long token, long deadlineMillis) {
            existing(cacheId).locks().put(key, new CacheData.Lock(token, deadlineMillis));
        }

        @Override
        public void guard(long cacheId, long floor) {
            existing(cacheId).withValidator(new PutFromLoadValidator(floor, state.footprint()));
        }

        @Override
        public void lastWrite(long cacheId, Bytes key, long stamp) {
            existing(cacheId).validator().write(key, stamp);
        }

        @Override
        public void prefixFloor(long cacheId, Bytes prefix, long stamp) {
            existing(cacheId).validator().writePrefix(prefix, stamp);
        }

        @Override
        public void versionFloor(long cacheId, Bytes key, long rowVersion, long deadlineMillis) {
            existing(cacheId).validator().versionFloors().set(key, new VersionFloors.Floor(rowVersion, deadlineMillis));
        }

        @Override
        public void entry(long cacheId, Bytes key, Entry entry) {
            existing(cacheId).restore(key, entry);
        }

        @Override
        public void softLock(LockId id, long deadlineMillis, long ttlMillis, List<Slot> slots, List<Long> caches) {
            state.softLocks()
                    .restore(
                            id,
                            new SoftLocks.Lock(
                                    deadlineMillis,
                                    ttlMillis,
                                    new TreeSet<>(slots),
                                    new TreeSet<>(caches),
                                    new TreeSet<>()));
        }

        @Override
        public void lockedPrefixes(LockId id, List<Slot> prefixes) {
            state.softLocks().restorePrefixes(id, prefixes);
        }

        @Override
        public void contended(long cacheId, Bytes key) {
            existing(cacheId).validator().contend(key);
        }

        @Override
        public void endedLock(LockId id, long forgetAtMillis) {
            state.softLocks().restoreEnded(id, forgetAtMillis);
        }

        private CacheData existing(long cacheId) {
            CacheData data = state.data(cacheId);
            if (data == null) {
                throw new IllegalStateException("snapshot refers to an undefined cache: " + cacheId);
            }
            return data;
        }
    }
}
