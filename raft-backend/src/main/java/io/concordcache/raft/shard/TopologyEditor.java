package io.concordcache.raft.shard;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Reads and replaces the topology in the home shard's log. Thread-safe; blocks. */
record TopologyEditor(RoutingStore store) {
    private static final int ATTEMPTS = 10;

    static RequestRejectedException refused(String why) {
        return new RequestRejectedException(Reason.PARTITIONED, why);
    }

    ShardState home() {
        return requireHome(store.home().shardState());
    }

    ClusterView view(Duration timeout) {
        Map<Long, ShardState> states = store.directory().readAll(timeout);
        requireHome(Objects.requireNonNull(states.get(Topology.HOME)));
        return ClusterView.of(states);
    }

    private static ShardState requireHome(ShardState state) {
        if (state.identity().isDataShard()) {
            throw refused("these servers are an added shard; connect to the servers of the home shard");
        }
        return state;
    }

    /** Returns whether the step was applied. */
    boolean execute(ShardCommand step) {
        return store.execute(new Command.Sharding(step)).held();
    }

    void change(UnaryOperator<Topology> decide) {
        for (int i = 0; i < ATTEMPTS; i++) {
            Topology now = home().identity().topology();
            Topology next = decide.apply(now);
            if (next.equals(now) || execute(new ShardCommand.SetTopology(next))) {
                return;
            }
        }
        throw new StoreUnavailableException("not changed: other operators keep changing the shards; retry");
    }
}
