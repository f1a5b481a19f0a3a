package io.concordcache.server;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The output of the {@code concord shards} commands: one record per shard. */
final class ShardTable {
    private final RoutingStore store;
    private final ClusterView view;

    ShardTable(RoutingStore store, ClusterView view) {
        this.store = store;
        this.view = view;
    }

    void print(RecordPrinter output) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Topology.Shard shard : view.topology().shards()) {
            ShardState state = view.states().get(shard.id());
            rows.add(RecordPrinter.row(
                    "shard", shard.name(),
                    "state",
                            state != null && state.isSuspended()
                                    ? "unconfirmed"
                                    : shard.state().name().toLowerCase(Locale.ROOT),
                    "servers", String.join(",", servers(shard)),
                    "slots", state == null ? null : slots(shard),
                    "entries", state == null ? null : sum(state, ShardState.PartitionState::entries),
                    "bytes", state == null ? null : sum(state, ShardState.PartitionState::bytes),
                    "share", state == null ? null : share(state, output),
                    "problem", state == null ? failure(shard) : null));
        }
        String problem = view.problem();
        output.printRecords(
                rows,
                "no shards",
                RecordPrinter.row(
                        "balanced",
                        view.topology().isSettled() && view.isBalanced(),
                        "allow-clock-skew",
                        view.topology().allowClockSkew(),
                        "coordinator-problem",
                        problem.isEmpty() ? null : problem));
    }

    /** The topology has no addresses for the home shard. */
    private List<String> servers(Topology.Shard shard) {
        return shard.id() != Topology.HOME
                ? shard.servers()
                : store.admin().status().members().stream()
                        .map(status -> status.member().address())
                        .toList();
    }

    /** Without a partitioned cache, these are the slots that the shard would own. */
    private long slots(Topology.Shard shard) {
        return Math.round(view.caches().stream()
                .mapToInt(cache -> view.owned(shard.id(), cache.info().id()).size())
                .average()
                .orElse(view.placement().shareOf(shard.id()).size()));
    }

    private static long sum(ShardState state, ToLongFunction<ShardState.PartitionState> measure) {
        return state.partitions().stream().mapToLong(measure).sum();
    }

    /** Returns the percentage of all bytes; null if there are none or the total is unknown. */
    private @Nullable Object share(ShardState state, RecordPrinter output) {
        long total = view.states().values().stream()
                .mapToLong(each -> sum(each, ShardState.PartitionState::bytes))
                .sum();
        if (total == 0 || !view.isComplete()) {
            return null;
        }
        double percent = Math.round(1000.0 * sum(state, ShardState.PartitionState::bytes) / total) / 10.0;
        return output.isJson() ? Double.valueOf(percent) : percent + "%";
    }

    private @Nullable String failure(Topology.Shard shard) {
        if (shard.state() == Topology.State.LOST) {
            return null;
        }
        ShardConnection connection = store.directory().find(shard.id());
        StoreException failure = connection == null ? null : connection.failure();
        return failure == null ? "unreachable" : "unreachable: " + failure.getMessage();
    }
}
