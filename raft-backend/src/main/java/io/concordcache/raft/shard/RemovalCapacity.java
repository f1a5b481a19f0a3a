package io.concordcache.raft.shard;

import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.memory.DataLimit;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.plan.SlotPlacement;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Estimates whether the staying shards have the memory for the slots of a removed one. Their leaders check each move exactly. */
final class RemovalCapacity {
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

    private RemovalCapacity() {}

    /**
     * Returns a sentence, without a period, for each staying shard that cannot take its new slots without eviction. Shards that do not report their
     * memory are left out. Blocks.
     */
    static List<String> shortfalls(RoutingStore store, ClusterView view, Topology after) {
        SlotPlacement placement = new SlotPlacement(after);
        List<String> shortfalls = new ArrayList<>();
        for (Topology.Shard shard : view.reachable()) {
            long needed = 0;
            boolean gainsEvictable = false;
            for (ShardState.PartitionState cache : view.caches()) {
                long id = cache.info().id();
                CacheDefinition definition = currentDefinition(cache);
                long bytes = heapBytes(
                        view, id, definition, placement.shareOf(shard.id()).minus(view.owned(shard.id(), id)));
                needed += bytes;
                gainsEvictable |= bytes > 0 && definition.isEvictableForBudget();
            }
            long free = Long.MAX_VALUE;
            for (MemoryUse use : needed == 0 ? List.<MemoryUse>of() : memoryOf(store, shard)) {
                long limit = gainsEvictable || use.evictableBytes() > 0
                        ? DataLimit.forMoves(use.dataLimitBytes())
                        : use.dataLimitBytes();
                free = Math.min(free, Math.max(0, limit - use.dataBytes()));
            }
            if (needed > free) {
                shortfalls.add("the shard '" + shard.name() + "' needs about " + DataLimit.format(needed)
                        + " for its new slots, and has " + DataLimit.format(free) + " free within memory.max");
            }
        }
        return shortfalls;
    }

    private static CacheDefinition currentDefinition(ShardState.PartitionState cache) {
        CacheDefinition first = cache.info().definition();
        return new CacheDefinition(
                first.name(),
                first.expiry(),
                cache.partition().maxEntries(),
                cache.partition().maxBytes(),
                first.attributes());
    }

    /** Assumes that the entries of each shard are spread evenly over its slots. */
    private static long heapBytes(ClusterView view, long partitionId, CacheDefinition definition, SlotSet slots) {
        long bytes = 0;
        for (ShardState state : view.states().values()) {
            ShardState.PartitionState source = state.find(partitionId);
            if (source != null && !source.partition().owned().isEmpty()) {
                SlotSet owned = source.partition().owned();
                bytes += Footprint.estimate(definition, source.entries(), source.bytes(), owned.size())
                        * owned.intersection(slots).size()
                        / owned.size();
            }
        }
        return bytes;
    }

    private static List<MemoryUse> memoryOf(RoutingStore store, Topology.Shard shard) {
        ShardConnection connection = store.directory().find(shard.id());
        if (connection == null) {
            return List.of();
        }
        try {
            return connection.store().admin().status(STATUS_TIMEOUT).members().stream()
                    .map(ClusterStatus.MemberStatus::memory)
                    .filter(Objects::nonNull)
                    .toList();
        } catch (StoreException e) {
            return List.of();
        }
    }
}
