package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import java.util.List;

/** Breaks rules of the recovery by changing the states that a coordinator reads. */
final class RecoveryCanaries {
    private RecoveryCanaries() {}

    static ShardState distort(SimulatedCluster cluster, ShardState state) {
        ShardIdentity identity = state.identity();
        Topology topology = identity.topology();
        List<ShardState.PartitionState> partitions = state.partitions();
        if (cluster.broken == BrokenRule.HOME_LEARNS_FROM_COPIES && identity.isDataShard()) {
            topology = Topology.INITIAL;
        } else if (cluster.broken == BrokenRule.ALL_SHARDS_CONFIRM && !identity.isDataShard() && state.isSuspended()) {
            topology = new Topology(topology.version(), Topology.INITIAL.shards(), false, true);
        } else if (cluster.broken == BrokenRule.NEWER_COPY_WINS) {
            partitions =
                    partitions.stream().map(RecoveryCanaries::withReversedEpoch).toList();
        }
        return new ShardState(
                new ShardIdentity(
                        identity.homeId(), identity.shardId(), identity.epoch(), topology, identity.problem()),
                partitions,
                state.level(),
                state.ordinaryCaches(),
                state.stamp(),
                state.nowMillis(),
                state.details());
    }

    private static ShardState.PartitionState withReversedEpoch(ShardState.PartitionState state) {
        Partition real = state.partition();
        Partition reversed = new Partition(
                real.owned(),
                real.outgoing(),
                real.incoming(),
                real.maxEntries(),
                real.maxBytes(),
                Long.MAX_VALUE - real.lastGain(),
                real.lastLoss());
        return new ShardState.PartitionState(state.info(), reversed, state.entries(), state.bytes());
    }
}
