package io.concordcache.raft.shard;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.ShardIdentity;
import io.concordcache.raft.core.ShardState;
import io.concordcache.raft.core.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.plan.TopologyChanges;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Inspects and changes the shards of a cluster. A change returns once it is recorded; the coordinator on the home shard's leader carries it
 * out. Thread-safe. Methods block, and throw a {@link StoreException} that says why a change is refused or the home shard does not respond.
 */
public final class ShardAdmin {
    private static final int ATTEMPTS = 10;

    private final RoutingStore store;

    public ShardAdmin(RoutingStore store) {
        this.store = store;
    }

    /** Returns the topology, and the states of the shards that respond within the timeout. */
    public ClusterView view(Duration timeout) {
        Map<Long, ShardState> states = store.directory().readAll(timeout);
        requireHome(Objects.requireNonNull(states.get(Topology.HOME)).identity());
        return ClusterView.of(states);
    }

    /** Adds a running, empty Raft group with the same cluster name. Repeating the call changes nothing. */
    public void add(String name, List<Member> servers) {
        List<String> addresses = servers.stream().map(Member::address).toList();
        change(now -> now.version() == 0 ? now.next(now.shards()) : now); // gives the home shard its id
        ShardIdentity home = homeIdentity();
        if (!TopologyChanges.add(home.topology(), name, addresses).equals(home.topology())
                && home.topology().shard(name) == null) {
            checkCandidate(home, new Topology.Shard(1, name, addresses, Topology.State.JOINING));
        }
        change(now -> TopologyChanges.add(now, name, addresses));
    }

    private void checkCandidate(ShardIdentity home, Topology.Shard shard) {
        String refusal = "the shard '" + shard.name() + "' was not added: ";
        ShardState state;
        try (CacheStore candidate = store.connector().connect(shard)) {
            state = candidate.shardState();
        } catch (StartException | StoreException e) {
            throw new RequestRejectedException(Reason.PARTITIONED, refusal + e.getMessage());
        }
        ShardIdentity other = state.identity();
        Topology.Shard same = other.homeId() == home.homeId() ? home.topology().shard(other.shardId()) : null;
        String why = null;
        if (same != null) {
            why = "are already the shard '" + same.name() + "' of this cluster";
        } else if (other.shardId() != ShardIdentity.UNCLAIMED) {
            why = (other.homeId() == home.homeId()
                            ? "were removed from this cluster while they were down"
                            : "belong to another cluster")
                    + "; start them with empty data directories";
        } else if (state.ordinaryCaches() > 0) {
            why = "hold caches of their own, so they are another cluster; start them with empty data directories";
        } else if (state.level() < FeatureLevel.PARTITIONED_CACHES) {
            why = "are at feature level " + state.level() + "; run 'concord upgrade finalize' on them";
        }
        if (why != null) {
            throw new RequestRejectedException(
                    Reason.PARTITIONED, refusal + "the servers " + shard.servers() + " " + why);
        }
    }

    /** Moves a shard's slots to the others, and then removes it. */
    public void remove(String name) {
        change(now -> TopologyChanges.remove(now, name));
    }

    /** Removes a shard without its data. Its servers must be stopped for good, or they could serve stale entries. */
    public void abandon(String name) {
        change(now -> TopologyChanges.abandon(now, name));
    }

    /** Recreates, empty, the slots that have no owner or several after a shard lost data. All shards must respond. */
    public void repair() {
        ClusterView view = view(store.operationTimeout());
        if (view.topology().repair()) {
            return;
        }
        for (Topology.Shard shard : view.topology().shards()) {
            if (shard.state() != Topology.State.LOST && !view.states().containsKey(shard.id())) {
                throw new RequestRejectedException(
                        Reason.PARTITIONED,
                        "nothing was repaired: the shard '" + shard.name()
                                + "' does not respond; start its servers, or run:" + " concord shards remove "
                                + shard.name() + " --lost");
            }
        }
        change(TopologyChanges::repair);
    }

    /** Sets whether slots may move between shards whose clocks differ by more than a second. */
    public void allowClockSkew(boolean allow) {
        change(now -> TopologyChanges.allowClockSkew(now, allow));
    }

    private ShardIdentity homeIdentity() {
        ShardIdentity identity = store.home().shardState().identity();
        requireHome(identity);
        return identity;
    }

    private static void requireHome(ShardIdentity identity) {
        if (identity.isDataShard()) {
            throw new RequestRejectedException(
                    Reason.PARTITIONED, "these servers are an added shard; connect to the servers of the home shard");
        }
    }

    private void change(UnaryOperator<Topology> decide) {
        for (int i = 0; i < ATTEMPTS; i++) {
            Topology now = homeIdentity().topology();
            Topology next = decide.apply(now);
            if (next.equals(now)
                    || store.execute(new Command.Sharding(new ShardCommand.SetTopology(next)))
                            .held()) {
                return;
            }
        }
        throw new StoreUnavailableException("not changed: other operators keep changing the shards; retry");
    }
}
