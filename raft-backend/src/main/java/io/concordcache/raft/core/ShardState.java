package io.concordcache.raft.core;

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
        long nowMillis) {
    public ShardState {
        partitions = List.copyOf(partitions);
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
