package io.concordcache.raft.core.shard;

/**
 * The place of a Raft group in a sharded cluster.
 *
 * @param homeId identifies the home shard's log; 0 if this group was never part of a sharded cluster
 * @param shardId the id in the topology, or {@link #UNCLAIMED}
 * @param epoch the newest coordinator round that has fenced this shard; commands of all other rounds are refused
 * @param topology on an added shard, the copy of its last {@link io.concordcache.raft.core.RecoveryStep.Enroll}
 * @param problem why the coordinator cannot make progress, on the home shard; empty if it can
 */
public record ShardIdentity(long homeId, long shardId, long epoch, Topology topology, String problem) {
    /** The shard id of a group that is no shard. */
    public static final long UNCLAIMED = -1;

    /** The identity of a group that was never part of a sharded cluster. */
    public static final ShardIdentity NONE = new ShardIdentity(0, UNCLAIMED, 0, Topology.INITIAL, "");

    /** Returns whether this group is a shard other than the home shard, and therefore holds only partitions. */
    public boolean isDataShard() {
        return shardId > Topology.HOME;
    }
}
