package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import java.util.ArrayList;
import java.util.List;

/** Describes what a change of the shards moves or loses, in phrases that complete "this would". */
public final class ChangeEffects {
    private ChangeEffects() {}

    /** Describes the removal of a shard that keeps its data. */
    public static String ofRemoval(ClusterView view, Topology.Shard shard) {
        ShardState state = view.states().get(shard.id());
        return state == null || view.hasLostDirectories(shard.id())
                ? "move the entries of the shard '" + shard.name()
                        + "' to the other shards once it responds with its data"
                : "move " + entries(state) + " entries from the shard '" + shard.name() + "' to the other shards";
    }

    public static String ofEviction(String shortfall) {
        return "evict entries of any cache, because " + shortfall;
    }

    public static long entries(ShardState state) {
        return state.partitions().stream()
                .mapToLong(ShardState.PartitionState::entries)
                .sum();
    }

    /** Describes a repair without the shards that have not responded; empty if it loses nothing. */
    public static List<String> ofRepair(ClusterView view) {
        List<String> effects = new ArrayList<>();
        for (ShardState.PartitionState cache : view.caches()) {
            int lost = view.lost(cache.info().id()).size();
            if (lost > 0) {
                effects.add("lose the entries of " + lost + " of the " + SlotSet.SLOTS + " slots of the cache '"
                        + cache.info().definition().name() + "'"
                        + estimate(view, cache.info().id(), lost));
            }
        }
        for (Topology.Shard shard : view.reachable()) {
            for (ShardState.PartitionState orphan : view.orphans(shard.id())) {
                effects.add("delete " + orphan.entries() + " entries of the forgotten cache '"
                        + orphan.info().definition().name() + "' from the shard '" + shard.name() + "'");
            }
        }
        return effects;
    }

    /** Extrapolates from the remaining slots. */
    private static String estimate(ClusterView view, long partitionId, int lost) {
        long entries = 0;
        long slots = 0;
        for (ShardState state : view.states().values()) {
            ShardState.PartitionState kept = state.find(partitionId);
            entries += kept == null ? 0 : kept.entries();
            slots += kept == null ? 0 : kept.partition().owned().size();
        }
        return entries == 0 || slots == 0 ? "" : " (about " + entries * lost / slots + " entries)";
    }
}
