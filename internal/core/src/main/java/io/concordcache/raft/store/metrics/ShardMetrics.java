package io.concordcache.raft.store.metrics;

import java.util.Map;

/**
 * A member's part in a sharded cluster, according to its own replica.
 *
 * @param shards the number of shards, including the home shard; 0 unless this is the home shard
 * @param rebalancing whether a shard is being added or removed, a repair is pending, or slots are moving to or from the home shard; false
 *     unless this is the home shard
 * @param blocked whether the coordinator reports a problem, such as an unreachable or full shard; false unless this is the home shard
 * @param partitions this shard's part of each partitioned cache, by name
 */
public record ShardMetrics(
        Kind kind, int shards, boolean rebalancing, boolean blocked, Map<String, PartitionMetrics> partitions) {

    /** The metrics of a client, or of a member without shards and partitioned caches. */
    public static final ShardMetrics NONE = new ShardMetrics(Kind.NONE, 0, false, false, Map.of());

    public ShardMetrics {
        partitions = Map.copyOf(partitions);
    }

    /** The kind of shard to which a member belongs. */
    public enum Kind {
        /** No shard was ever added to its cluster, or its shard was removed. */
        NONE,
        /** The shard that holds the topology, all definitions and the ordinary caches. */
        HOME,
        /** A shard that holds only partitions. */
        ADDED
    }

    /**
     * One shard's part of a partitioned cache.
     *
     * @param slots the number of hash slots that it owns
     * @param moving whether slots are moving to or from it
     */
    public record PartitionMetrics(int slots, boolean moving) {}
}
