package io.concordcache.raft.shard.plan;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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

    /** Returns the state of a shard that has responded. */
    public ShardState state(long shardId) {
        return Objects.requireNonNull(states.get(shardId));
    }

    public ShardState home() {
        return state(Topology.HOME);
    }

    /** Returns the home partition of each partitioned cache. */
    public List<ShardState.PartitionState> caches() {
        return home().partitions();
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
        return isStable() ? "" : home().identity().problem();
    }

    private boolean isStable() {
        return topology.isSettled()
                && isComplete()
                && isBalanced()
                && states.keySet().stream().allMatch(id -> orphans(id).isEmpty());
    }

    /** Returns whether a coordinator's round would have nothing to do. */
    public boolean isDone() {
        return isStable() && toEnroll().isEmpty() && !home().registry().mayEvict();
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

    /** Returns whether a shard has the partition, with the current bounds and, if it can store that, the current expiry. */
    public boolean isDefined(long shardId, ShardState.PartitionState cache) {
        Partition partition = partition(shardId, cache.info().id());
        return partition != null
                && partition.maxEntries() == cache.partition().maxEntries()
                && partition.maxBytes() == cache.partition().maxBytes()
                && state(shardId).partitions().stream()
                        .map(ShardState.PartitionState::info)
                        .anyMatch(info -> info.id() == cache.info().id()
                                && Amendment.haveSameExpiry(
                                        info.definition(), cache.info().definition()));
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

    /** Returns whether all partitioned caches are balanced, and no shard is suspended. */
    public boolean isBalanced() {
        return caches().stream().allMatch(this::isBalanced)
                && states.values().stream().noneMatch(ShardState::isSuspended);
    }

    /** Returns the partitions of a shard whose cache the home shard does not have. */
    public List<ShardState.PartitionState> orphans(long shardId) {
        ShardState state = states.get(shardId);
        return state == null
                ? List.of()
                : state.partitions().stream()
                        .filter(each -> partition(Topology.HOME, each.info().id()) == null)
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

    /** Returns the timestamp at which the source released a staged move; 0 if it is not known to have. */
    public long releaseOf(Partition.Incoming staged, long partitionId) {
        Partition source = partition(staged.source(), partitionId);
        Partition.Outgoing move = source == null ? null : source.outgoing();
        return move != null && move.move() == staged.move() ? move.released() : 0;
    }

    /** Returns the slots that no responding shard owns or is about to. */
    public SlotSet lost(long partitionId) {
        SlotSet lost = ownerless(partitionId);
        for (long shardId : states.keySet()) {
            Partition partition = partition(shardId, partitionId);
            Partition.Incoming staged = partition == null ? null : partition.incoming();
            lost = staged != null && releaseOf(staged, partitionId) != 0 ? lost.minus(staged.slots()) : lost;
        }
        return lost;
    }

    /** Returns whether another group has taken a shard's place, and slots are missing that no operator has given up. */
    private boolean isReplaced(long shardId) {
        return states.containsKey(shardId)
                && home().registry().group(shardId).isOtherThan(state(shardId).group())
                && !topology.repair()
                && caches().stream()
                        .anyMatch(cache -> !ownerless(cache.info().id()).isEmpty());
    }

    /** Returns whether a shard with durability {@code memory} has restarted empty, so that its data exists nowhere. */
    public boolean hasLostMemory(long shardId) {
        return isReplaced(shardId) && home().registry().group(shardId).isInMemory();
    }

    /** Returns whether an empty group responds in place of a shard whose data directories may still exist. */
    public boolean hasLostDirectories(long shardId) {
        return isReplaced(shardId)
                && !hasLostMemory(shardId)
                && !state(shardId).registry().isEnrolled();
    }

    /** Returns a view of the home shard and the others that can take part in moves. */
    public ClusterView usable() {
        Map<Long, ShardState> kept = new TreeMap<>(states);
        kept.keySet().removeIf(id -> id != Topology.HOME && (state(id).isSuspended() || hasLostDirectories(id)));
        return new ClusterView(topology, placement, kept);
    }

    /** Returns the registry with the current groups. A replaced one stays until its slots are recreated. */
    public ShardRegistry wantedRegistry() {
        Map<Long, ShardGroup> groups = new TreeMap<>(home().registry().groups());
        usable().states.forEach((id, state) -> {
            if (!hasLostMemory(id)) {
                groups.put(id, state.group());
            }
        });
        return home().registry().withGroups(groups);
    }

    /** Returns the shards whose registry or copy of the topology is outdated, the home shard first. */
    public List<Topology.Shard> toEnroll() {
        if (home().isSuspended()) {
            return List.of();
        }
        ShardRegistry wanted = wantedRegistry();
        return usable().reachable().stream()
                .filter(shard -> !state(shard.id()).registry().equals(wanted)
                        || !state(shard.id()).identity().topology().equals(topology))
                .toList();
    }

    /** Returns whether a group is this shard, and owns slots. */
    public boolean hasDataOf(Topology.Shard shard, ShardState group) {
        return group.identity().homeId() == home().identity().homeId()
                && group.identity().shardId() == shard.id()
                && group.partitions().stream()
                        .anyMatch(each -> !each.partition().owned().isEmpty());
    }
}
