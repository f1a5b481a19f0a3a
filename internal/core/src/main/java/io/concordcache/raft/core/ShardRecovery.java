package io.concordcache.raft.core;

import static io.concordcache.raft.core.ShardLedger.FAILED;
import static io.concordcache.raft.core.ShardLedger.HELD;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;

/** Applies {@link RecoveryStep}s. Single writer; any thread may read {@link #current}. */
final class ShardRecovery {
    private final CacheState state;
    private volatile ShardRecoveryState current = ShardRecoveryState.NONE;

    ShardRecovery(CacheState state) {
        this.state = state;
    }

    ShardRecoveryState current() {
        return current;
    }

    void set(ShardRecoveryState next) {
        current = next;
    }

    private ShardIdentity identity() {
        return state.shards().identity();
    }

    void cacheDestroyed(long partitionId) {
        if (state.level() >= FeatureLevel.SHARD_RECOVERY && !identity().isDataShard()) {
            set(current.withDestroyed(partitionId));
        }
    }

    void topologyChanged(Topology before, Topology after) {
        if (state.level() >= FeatureLevel.SHARD_RECOVERY) {
            set(current.withRegistry(current.registry()
                    .without(before.shards().stream()
                            .map(Topology.Shard::id)
                            .filter(id -> after.shard(id) == null)
                            .toList())));
        }
    }

    Outcome enroll(RecoveryStep.Enroll step, long stamp) {
        boolean isFirst = !current.registry().isEnrolled();
        ShardIdentity now = identity();
        if (now.epoch() != step.epoch() || current.suspension() != 0) {
            return FAILED;
        }
        if (now.isDataShard()) {
            state.shards().restore(new ShardIdentity(now.homeId(), now.shardId(), now.epoch(), step.topology(), ""));
            set(current.withRegistry(step.registry()));
        } else if (now.topology().equals(step.topology())) {
            set(current.withRegistry(
                    current.registry().withGroups(step.registry().groups())));
        } else {
            return FAILED;
        }
        if (isFirst) {
            state.shards().all().forEach(data -> estimateWriteTimes(data.info().id(), data.partition(), stamp));
        }
        return HELD;
    }

    /** Slots that arrived without their write times count as written on arrival, so that no earlier owner's copy is newer. */
    private void estimateWriteTimes(long partitionId, Partition partition, long stamp) {
        Partition.Incoming incoming = partition.incoming();
        if (partition.lastGain() > Partition.idOf(partitionId)) {
            state.shards().recordWrites(partitionId, partition.owned(), partition.lastGain());
        }
        if (incoming != null) {
            state.shards().recordWrites(partitionId, incoming.slots(), stamp);
        }
    }

    Outcome suspend(long stamp) {
        if (identity().shardId() == ShardIdentity.UNCLAIMED
                && !current.registry().isEnrolled()) {
            return FAILED; // no coordinator would confirm it
        }
        set(current.withSuspension(stamp));
        return HELD;
    }

    boolean isSuspendedIn(long epoch, long suspension) {
        return identity().epoch() == epoch && suspension != 0 && current.suspension() == suspension;
    }

    Outcome confirm(RecoveryStep.Confirm step, long stamp) {
        if (!isSuspendedIn(step.epoch(), step.suspension())) {
            return FAILED;
        }
        ShardIdentity now = identity();
        if (!now.isDataShard()) {
            Topology known = now.topology();
            long version = Math.max(known.version() + 1, Stamp.millis(stamp) / 1_000);
            Topology next = new Topology(version, known.shards(), known.repair(), known.allowClockSkew());
            state.shards().restore(new ShardIdentity(now.homeId(), now.shardId(), now.epoch(), next, ""));
        }
        set(current.withSuspension(0));
        return HELD;
    }

    Outcome restoreTopology(RecoveryStep.RestoreTopology step, long stamp) {
        ShardIdentity now = identity();
        if (now.isDataShard()
                || now.topology().version() != step.replaced()
                || step.topology().version() <= step.replaced()) {
            return FAILED;
        }
        set(current.withSuspension(stamp).withRegistry(step.registry()));
        state.shards().enter(new ShardIdentity(step.homeId(), Topology.HOME, stamp, step.topology(), ""));
        return HELD;
    }

    Outcome restoreCache(ShardCommand.Define partition, long stamp) {
        long cacheId = Partition.idOf(partition.info().id());
        CacheDefinition first = Amendment.plain(partition.info().definition());
        if (state.shards().isPartitioned(cacheId)) {
            return HELD;
        }
        if (current.wasDestroyed(partition.info().id())) {
            return Outcome.NO_CACHE;
        }
        if (identity().shardId() != Topology.HOME
                || cacheId <= 0
                || stamp <= cacheId
                || state.exists(cacheId)
                || state.hasName(first.name())) {
            return FAILED;
        }
        CacheInfo info = new CacheInfo(partition.info().id(), first);
        ShardCommand.Define unamended =
                new ShardCommand.Define(partition.epoch(), info, partition.maxEntries(), partition.maxBytes());
        state.shards().addVacant(unamended, stamp);
        state.restore(new CacheInfo(
                cacheId,
                new CacheDefinition(
                        first.name(),
                        first.expiry(),
                        partition.maxEntries(),
                        partition.maxBytes(),
                        first.attributes())));
        return HELD;
    }

    Outcome allowEviction(boolean isAllowed) {
        ShardRegistry now = current.registry();
        set(current.withRegistry(new ShardRegistry(now.groups(), now.removed(), isAllowed)));
        return HELD;
    }
}
