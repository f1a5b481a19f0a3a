package io.concordcache.admin;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.plan.SlotPlacement;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardHealthCheck;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.metrics.ShardMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The states of all shards, read once for one request. A shard that does not respond makes figures unknown, and fails nothing. */
final class ShardOverview {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Only the member list is needed, so the members' answers are not awaited. */
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(30);

    private final CacheStore store;
    private final ClusterView view;

    private ShardOverview(CacheStore store, Map<Long, ShardState> states) {
        this.store = store;
        this.view = ClusterView.of(states);
    }

    /** Blocks for up to a second longer than a linearizable read of the home shard. */
    static ShardOverview read(CacheStore store) {
        return new ShardOverview(
                store,
                store instanceof RoutingStore router
                        ? router.directory().readAll(TIMEOUT)
                        : Map.of(Topology.HOME, store.shardState()));
    }

    /** Fails with 409 on an added shard, which knows neither the caches' names nor the other shards. */
    static void requireHome(CacheStore store) {
        if (store.metrics().sharding().kind() == ShardMetrics.Kind.ADDED) {
            throw ProblemException.of(
                    409, "partitioned", "this server belongs to an added shard; use an admin port of the home shard");
        }
    }

    /** Returns whether the cache has partitions. Below the feature level of shards, the attribute has no effect. */
    boolean isPartitioned(long cacheId) {
        return view.partition(Topology.HOME, Partition.idOf(cacheId)) != null;
    }

    /** Returns a figure of a partitioned cache, summed over the shards; null unless all have responded. */
    @Nullable
    Long total(long cacheId, ToLongFunction<ShardState.PartitionState> figure) {
        if (!view.isComplete()) {
            return null;
        }
        return view.states().values().stream()
                .flatMap(state -> state.partitions().stream())
                .filter(partition -> partition.info().id() == Partition.idOf(cacheId))
                .mapToLong(figure)
                .sum();
    }

    Map<String, @Nullable Object> toJson() {
        String problem = view.problem();
        List<ShardHealth> health = store instanceof RoutingStore router
                ? new ShardHealthCheck(router.directory(), TIMEOUT).evaluate(view.states())
                : List.of();
        Long slotsToMove = view.isComplete() ? view.missingSlots() : null;
        return Json.object(
                "shards",
                view.topology().shards().stream()
                        .map(shard -> toJson(shard, healthOf(shard, health)))
                        .toList(),
                "rebalancing",
                !view.topology().isSettled() || (slotsToMove != null && slotsToMove > 0),
                "slotsToMove",
                slotsToMove,
                "progress",
                slotsToMove == null ? null : progress(slotsToMove),
                "problem",
                problem.isEmpty() ? null : problem);
    }

    private Map<String, @Nullable Object> toJson(Topology.Shard shard, ShardHealth health) {
        ShardState state = view.states().get(shard.id());
        return Json.object(
                "name",
                shard.name(),
                "state",
                shard.state().name().toLowerCase(Locale.ROOT),
                "servers",
                servers(shard),
                "reachable",
                state != null,
                "health",
                health.status().label(),
                "slots",
                sum(state, each -> each.partition().owned().size()),
                "targetSlots",
                slotsOfAllCaches(view.placement().shareOf(shard.id())),
                "entries",
                sum(state, ShardState.PartitionState::entries),
                "bytes",
                sum(state, ShardState.PartitionState::bytes),
                "problem",
                health.problem());
    }

    private List<String> servers(Topology.Shard shard) {
        return shard.id() != Topology.HOME
                ? shard.servers()
                : store.admin().status(STATUS_TIMEOUT).members().stream()
                        .map(each -> each.member().address())
                        .toList();
    }

    private static @Nullable Long sum(@Nullable ShardState state, ToLongFunction<ShardState.PartitionState> figure) {
        return state == null
                ? null
                : state.partitions().stream().mapToLong(figure).sum();
    }

    private ShardHealth healthOf(Topology.Shard shard, List<ShardHealth> checked) {
        for (ShardHealth each : checked) {
            if (each.name().equals(shard.name())) {
                return each;
            }
        }
        if (view.states().containsKey(shard.id())) {
            return new ShardHealth(shard.name(), ShardHealth.Status.UP, null);
        }
        return new ShardHealth(
                shard.name(),
                ShardHealth.Status.UNREACHABLE,
                shard.state() == Topology.State.LOST
                        ? "it is being removed without its data"
                        : "this admin port does not connect to other shards");
    }

    private long slotsOfAllCaches(SlotSet slots) {
        return (long) slots.size() * view.caches().size();
    }

    /** Returns the part of the joining or leaving shards' slots that has moved; null if there are none. */
    private @Nullable Double progress(long slotsToMove) {
        List<Topology.Shard> shards = view.topology().shards();
        SlotPlacement withAll = new SlotPlacement(view.topology()
                .next(shards.stream()
                        .map(each -> each.in(Topology.State.ACTIVE))
                        .toList()));
        long planned = shards.stream()
                .filter(each -> each.state() != Topology.State.ACTIVE)
                .mapToLong(each -> slotsOfAllCaches(withAll.shareOf(each.id())))
                .sum();
        return planned == 0 ? null : Math.max(0, 1 - (double) slotsToMove / planned);
    }
}
