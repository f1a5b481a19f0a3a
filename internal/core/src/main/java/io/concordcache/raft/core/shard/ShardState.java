package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.FeatureLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one Raft group reports about its partitions. The home shard has a partition of every partitioned cache, even one without slots.
 *
 * @param identity read after the partitions, so they are from no later epoch
 * @param level the {@link FeatureLevel}
 * @param ordinaryCaches the number of caches that the group defines, including partitioned ones
 * @param stamp the last applied timestamp
 * @param nowMillis the member's estimate of the group's clock
 */
public record ShardState(
        ShardIdentity identity,
        List<PartitionState> partitions,
        int level,
        int ordinaryCaches,
        long stamp,
        long nowMillis,
        Details details) {
    public ShardState {
        partitions = List.copyOf(partitions);
    }

    /** Creates a state without details. */
    public ShardState(
            ShardIdentity identity,
            List<PartitionState> partitions,
            int level,
            int ordinaryCaches,
            long stamp,
            long nowMillis) {
        this(identity, partitions, level, ordinaryCaches, stamp, nowMillis, Details.NONE);
    }

    /**
     * What the recovery of shards needs to know.
     *
     * @param suspension see {@link ShardRecoveryState}
     * @param clockLeadMillis how far the group's clock, which never goes back, is ahead of the member's system clock
     */
    public record Details(ShardRegistry registry, long suspension, ShardGroup group, long clockLeadMillis) {
        public static final Details NONE = new Details(ShardRegistry.NONE, 0, ShardGroup.UNKNOWN, 0);
    }

    public ShardState withDetails(Details next) {
        return new ShardState(identity, partitions, level, ordinaryCaches, stamp, nowMillis, next);
    }

    /** Returns whether the shard serves none of its slots until the other shards have confirmed them. */
    public boolean isSuspended() {
        return details.suspension != 0;
    }

    public ShardRegistry registry() {
        return details.registry;
    }

    public ShardGroup group() {
        return details.group;
    }

    /**
     * One partition and its size.
     *
     * @param info the partition's id, and the definition with which the cache was created
     * @param bytes the size of the keys and values
     */
    public record PartitionState(CacheInfo info, Partition partition, long entries, long bytes) {}

    /** Returns the state of a partition; null if this shard has none with this id. */
    public @Nullable PartitionState find(long partitionId) {
        for (PartitionState each : partitions) {
            if (each.info.id() == partitionId) {
                return each;
            }
        }
        return null;
    }

    /** Returns a partition; null if this shard has none with this id. */
    public @Nullable Partition partition(long partitionId) {
        PartitionState found = find(partitionId);
        return found == null ? null : found.partition;
    }
}
