package io.concordcache.raft.shard.plan;

import io.concordcache.raft.core.Partition;
import io.concordcache.raft.core.ShardState;
import io.concordcache.raft.core.SlotSet;
import io.concordcache.raft.core.Topology;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The topology and the states of the shards that responded. The states may be from different instants, unless one round has fenced them.
 *
 * @param states by shard id; includes the home shard
 */
public record ClusterView(Topology topology, SlotPlacement placement, Map<Long, ShardState> states) {
    /** Creates a view from the states, among which the home shard's has the topology. */
    public static ClusterView of(Map<Long, ShardState> states) {
        Topology topology =
                Objects.requireNonNull(states.get(Topology.HOME)).identity().topology();
        return new ClusterView(topology, new SlotPlacement(topology), states);
    }

    /** Returns the home partition of each partitioned cache. */
    public List<ShardState.PartitionState> caches() {
        return Objects.requireNonNull(states.get(Topology.HOME)).partitions();
    }

    /** Returns the shards that responded. */
    public List<Topology.Shard> reachable() {
        return topology.shards().stream()
                .filter(shard -> states.containsKey(shard.id()))
                .toList();
    }

    /** Returns whether all shards responded. */
    public boolean isComplete() {
        return reachable().size() == topology.shards().size();
    }

    /** Returns why the coordinator cannot make progress; empty if it can, or if it is done and has yet to clear the problem. */
    public String problem() {
        return topology.isSettled() && isBalanced() && isComplete()
                ? ""
                : Objects.requireNonNull(states.get(Topology.HOME)).identity().problem();
    }

    /** Returns the number of slots that the responding shards have yet to receive, summed over the caches. */
    public long missingSlots() {
        long missing = 0;
        for (ShardState.PartitionState cache : caches()) {
            for (Topology.Shard shard : reachable()) {
                missing += placement
                        .shareOf(shard.id())
                        .minus(owned(shard.id(), cache.info().id()))
                        .size();
            }
        }
        return missing;
    }

    /** Returns a shard's partition; null if the shard has none or did not respond. */
    public @Nullable Partition partition(long shardId, long partitionId) {
        ShardState state = states.get(shardId);
        return state == null ? null : state.partition(partitionId);
    }

    /** Returns the slots that a shard is known to own. */
    public SlotSet owned(long shardId, long partitionId) {
        Partition partition = partition(shardId, partitionId);
        return partition == null ? SlotSet.NONE : partition.owned();
    }

    /** Returns whether a shard has the partition, with the current bounds. */
    public boolean isDefined(long shardId, ShardState.PartitionState cache) {
        Partition partition = partition(shardId, cache.info().id());
        return partition != null
                && partition.maxEntries() == cache.partition().maxEntries()
                && partition.maxBytes() == cache.partition().maxBytes();
    }

    /** Returns whether a shard has the partition, and no move of it. */
    public boolean isIdle(long shardId, long partitionId) {
        Partition partition = partition(shardId, partitionId);
        return partition != null && partition.outgoing() == null && partition.incoming() == null;
    }

    /** Returns whether every staying shard has the partition, owns exactly its share, and has no move. */
    public boolean isBalanced(ShardState.PartitionState cache) {
        long id = cache.info().id();
        return topology.shards().stream()
                .allMatch(shard -> owned(shard.id(), id).equals(placement.shareOf(shard.id()))
                        && (!shard.isStaying() || (isDefined(shard.id(), cache) && isIdle(shard.id(), id))));
    }

    /** Returns whether all partitioned caches are balanced. */
    public boolean isBalanced() {
        return caches().stream().allMatch(this::isBalanced);
    }

    /** Returns the partitions of a shard whose cache has been destroyed. */
    public List<Long> orphans(long shardId) {
        ShardState state = states.get(shardId);
        return state == null
                ? List.of()
                : state.partitions().stream()
                        .map(each -> each.info().id())
                        .filter(id -> partition(Topology.HOME, id) == null)
                        .toList();
    }

    /** Returns the slots that no responding shard owns. */
    public SlotSet ownerless(long partitionId) {
        SlotSet ownerless = SlotSet.ALL;
        for (long shardId : states.keySet()) {
            ownerless = ownerless.minus(owned(shardId, partitionId));
        }
        return ownerless;
    }

    /** Returns the slots that several shards own. */
    public SlotSet contested(long partitionId) {
        SlotSet seen = SlotSet.NONE;
        SlotSet twice = SlotSet.NONE;
        for (long shardId : states.keySet()) {
            SlotSet owned = owned(shardId, partitionId);
            twice = twice.union(seen.intersection(owned));
            seen = seen.union(owned);
        }
        return twice;
    }
}
