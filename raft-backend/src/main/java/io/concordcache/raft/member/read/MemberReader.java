package io.concordcache.raft.member.read;

import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.evict.EvictionPlanner.ReadRecorder;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.member.memory.Evictor;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads single keys of one cache on a member; all such reads take this path. Its cached reference to the state is
 * refreshed after the member installs a snapshot or restarts.
 */
public final class MemberReader implements EntryReader {
    private final ReadConsistency consistency;
    private final Replica replica;
    private final long cacheId;
    private final boolean singleNode;
    private final Evictor evictor;
    private final ReadRecorder recorder;
    private volatile @Nullable Source source;
    private long lastBase;

    /** The base keeps the revisions of different sources distinct. */
    private record Source(CacheState state, CacheReader reader, long base) {}

    private static final long NEXT_BASE = 1L << 40;

    MemberReader(ReadConsistency consistency, Replica replica, long cacheId, boolean singleNode, Evictor evictor) {
        this.consistency = consistency;
        this.replica = replica;
        this.cacheId = cacheId;
        this.singleNode = singleNode;
        this.evictor = evictor;
        this.recorder = evictor.recorder(cacheId);
    }

    @Override
    public @Nullable Entry get(Bytes key, ReadLevel level) {
        return lookUpOwned(key, level, true);
    }

    /** As {@link #get}, for an update or a probe, after which writes should not wait for this member for long. */
    public @Nullable Entry getWithoutKeepAlive(Bytes key, ReadLevel level) {
        return lookUpOwned(key, level, false);
    }

    private @Nullable Entry lookUpOwned(Bytes key, ReadLevel level, boolean keepsAlive) {
        return Partition.isPartitionId(cacheId)
                ? consistency.<@Nullable Entry>readOwned(cacheId, List.of(key), () -> lookUp(key, level, keepsAlive))
                : lookUp(key, level, keepsAlive);
    }

    private @Nullable Entry lookUp(Bytes key, ReadLevel level, boolean keepsAlive) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        Entry entry;
        if (level == ReadLevel.LINEARIZABLE && !singleNode) {
            // Order matters: check the lease, read the entry, then check that it is settled
            // (docs/adr/0009-read-leases.md).
            ReadLeases leases = from.leases();
            long now = LeaseClock.nanos();
            if (keepsAlive) {
                leases.recentReads().record(now);
            }
            if (!leases.mayRead(cacheId, key, now)) {
                from = consistency.passWithoutLease(from);
                leases = from.leases();
            }
            entry = read(from, key, level);
            if (!leases.isSettled(cacheId, key, entry == null)) {
                entry = readSettled(from, key);
            }
        } else {
            entry = read(level == ReadLevel.SESSION ? consistency.awaitSessionState(from) : from, key, level);
        }
        if (entry == null) {
            consistency.checkExists(cacheId);
        } else {
            recordAccess(key);
        }
        return entry;
    }

    @Override
    public long revision(Bytes key) {
        Source now = source(replica.stateMachine().state());
        return now == null ? NO_REVISION : now.base + now.reader.revision(key);
    }

    @Override
    public Change.@Nullable Kind absenceCause(Bytes prefix, Bytes key) {
        Source now = source(replica.stateMachine().state());
        return now == null ? null : now.reader.absenceCause(key);
    }

    @Override
    public long clears(Bytes prefix) {
        Source now = source(replica.stateMachine().state());
        return now == null ? 0 : now.reader.clears(prefix);
    }

    @Override
    public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        boolean leased = level == ReadLevel.LINEARIZABLE && !singleNode;
        // Same order as in get: lease, state, settled.
        if (leased) {
            long now = LeaseClock.nanos();
            from.leases().recentReads().record(now);
            if (!from.leases().mayRead(cacheId, key, now)) {
                return false;
            }
        }
        Source known = source;
        boolean same = known != null
                && known.state == from.state()
                && !consistency.mayBeExpired(expiresAtMillis)
                && (level != ReadLevel.SESSION || replica.isCaughtUpWithReads(from))
                && from.isAt(known.reader, key, revision - known.base, expiresAtMillis)
                && (!leased || from.leases().isSettled(cacheId, key, false));
        if (same) {
            recordAccess(key);
        }
        return same;
    }

    private void recordAccess(Bytes key) {
        Source known = source;
        if (known == null || known.reader.isBounded()) {
            evictor.recordAccess(recorder, key);
        }
    }

    private @Nullable Entry readSettled(RatisStateMachine from, Bytes key) {
        return consistency.readSettled(
                from,
                () -> read(from, key, ReadLevel.LINEARIZABLE),
                found -> from.leases().isSettled(cacheId, key, found == null));
    }

    private @Nullable Entry read(RatisStateMachine from, Bytes key, ReadLevel level) {
        Entry entry = stored(from, key);
        if (entry == null || !consistency.mayBeExpired(entry.expiresAtMillis())) {
            return entry;
        }
        if (level == ReadLevel.EVENTUAL) {
            return consistency.isExpired(entry.expiresAtMillis()) ? null : entry;
        }
        consistency.advanceTime();
        return stored(from, key);
    }

    private @Nullable Entry stored(RatisStateMachine from, Bytes key) {
        while (true) {
            CacheState state = from.state();
            Source now = source(state);
            Entry entry = now == null ? null : from.get(now.reader, key);
            if (entry != null || !state.isReleased()) {
                return entry;
            }
            consistency.awaitLoaded(from);
        }
    }

    private @Nullable Source source(CacheState state) {
        Source known = source;
        return known != null && known.state == state ? known : refreshSource(state);
    }

    private synchronized @Nullable Source refreshSource(CacheState state) {
        CacheReader reader = state.reader(cacheId);
        if (reader == null) {
            return null;
        }
        Source renewed = new Source(state, reader, lastBase += NEXT_BASE);
        source = renewed;
        return renewed;
    }
}
