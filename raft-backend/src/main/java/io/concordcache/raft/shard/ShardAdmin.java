package io.concordcache.raft.shard;

import static io.concordcache.raft.shard.TopologyEditor.refused;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.move.ChangeEffects;
import io.concordcache.raft.shard.move.TopologyChanges;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.admin.ShardChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Inspects and changes the shards of a cluster. A change returns once it is recorded; the coordinator on the home shard's leader carries it
 * out. Thread-safe. Methods block, and throw a {@link StoreException} that says why a change is refused or the home shard does not respond.
 */
public final class ShardAdmin implements ShardChange.Handler {
    private final RoutingStore store;
    private final TopologyEditor editor;

    public ShardAdmin(RoutingStore store) {
        this.store = store;
        this.editor = new TopologyEditor(store);
    }

    /** Returns the topology, and the states of the shards that respond within the timeout. */
    public ClusterView view(Duration timeout) {
        return editor.view(timeout);
    }

    /**
     * Adds a running, empty Raft group with the same cluster name, or changes a shard's addresses. Repeating the call changes nothing.
     */
    public void add(String name, List<Member> servers) {
        changeShards(ShardChange.addition(name, servers));
    }

    /** Moves a shard's slots to the others, and then removes it. */
    public void remove(String name) {
        changeShards(ShardChange.of(ShardChange.Kind.REMOVE, name));
    }

    /** Removes a shard without its data. Its servers must be stopped for good. */
    public void abandon(String name) {
        changeShards(ShardChange.of(ShardChange.Kind.REMOVE_LOST, name));
    }

    /** Recreates, empty, the slots of which no shard has a copy. All shards must respond. */
    public void repair() {
        changeShards(ShardChange.of(ShardChange.Kind.REPAIR, ""));
    }

    /** Sets whether slots may move between shards whose clocks differ by more than a second. */
    public void allowClockSkew(boolean allow) {
        editor.change(now -> TopologyChanges.allowClockSkew(now, allow));
    }

    /** Lets moves evict entries to make room, until the shards are balanced. */
    public void allowEviction() {
        changeShards(ShardChange.of(ShardChange.Kind.EVICT, ""));
    }

    /** A client leaves the change to a server, which may reach shards that the client does not. */
    @Override
    public List<String> changeShards(ShardChange change) {
        if (store.home() instanceof ShardChange.Handler server) {
            try {
                return server.changeShards(change);
            } catch (RequestRejectedException e) {
                if (e.reason() != Reason.NOT_UNDERSTOOD) { // otherwise it is embedded
                    throw e;
                }
            }
        }
        return switch (change.kind()) {
            case ADD ->
                change.isDryRun() ? List.of() : new ShardAddition(editor, change.name(), change.servers()).run();
            case REMOVE, REMOVE_EVICTING -> checkedRemove(change);
            case REMOVE_LOST -> checkedAbandon(change);
            case REPAIR -> checkedRepair(change);
            case EVICT -> checkedEviction(change);
        };
    }

    private List<String> checkedRemove(ShardChange change) {
        ClusterView view = view(store.operationTimeout());
        Topology after = TopologyChanges.remove(view.topology(), change.name());
        List<String> effects = new ArrayList<>(
                List.of(ChangeEffects.ofRemoval(view, Objects.requireNonNull(after.shard(change.name())))));
        List<String> shortfalls = RemovalCapacity.shortfalls(store, view, after);
        boolean mayEvict = change.kind() == ShardChange.Kind.REMOVE_EVICTING;
        if (mayEvict) {

            shortfalls.forEach(shortfall -> effects.add(ChangeEffects.ofEviction(shortfall)));
        } else if (!shortfalls.isEmpty() && !after.equals(view.topology())) {
            throw refused(
                    "the shard '" + change.name() + "' was not removed: " + String.join("; ", shortfalls)
                            + ". Raise memory.max, add a shard or remove entries first; with --evict, entries of any cache are evicted to make room");
        }
        if (!change.isDryRun()) {
            editor.change(now -> TopologyChanges.remove(now, change.name()));
            if (mayEvict) {
                editor.execute(new RecoveryStep.AllowEviction(true));
            }
        }
        return effects;
    }

    private List<String> checkedEviction(ShardChange change) {
        ClusterView view = view(store.operationTimeout());

        List<String> shortfalls = RemovalCapacity.shortfalls(store, view, view.topology());
        if (!change.isDryRun()) {
            editor.execute(new RecoveryStep.AllowEviction(true));
        }
        return shortfalls.isEmpty() && !view.isBalanced()
                ? List.of("evict entries of any cache from a shard that becomes full")
                : shortfalls.stream().map(ChangeEffects::ofEviction).toList();
    }

    private List<String> checkedAbandon(ShardChange change) {
        ClusterView view = view(store.operationTimeout());
        Topology after = TopologyChanges.abandon(view.topology(), change.name());
        Topology.Shard shard = Objects.requireNonNull(after.shard(change.name()));
        if (view.states().containsKey(shard.id()) && !view.hasLostDirectories(shard.id())) {
            throw refused("the shard '" + shard.name() + "' responds, so it is not lost; remove it without --lost");
        }
        Member survivor =
                store.connector().survivor(shard, view.home().registry().group(shard.id()));
        if (survivor != null) {
            throw refused("the server " + survivor.address() + " of the shard '" + shard.name()
                    + "' responds, so it is not lost. Start the"
                    + " shard's other servers, or if they are gone for good, run: concord members recover --servers "
                    + survivor.address());
        }
        List<String> effects = new ArrayList<>(List.of("remove the shard '" + shard.name() + "' without its data"));
        effects.addAll(ChangeEffects.ofRepair(view));
        absent(view, after)
                .forEach(other -> effects.add(
                        "wait for the shard '" + other + "', whose slots are counted here but kept if it returns"));
        if (!change.isDryRun()) {
            editor.change(now -> TopologyChanges.abandon(now, change.name()));
        }
        return effects;
    }

    private List<String> checkedRepair(ShardChange change) {
        ClusterView view = view(store.operationTimeout());
        List<String> absent = absent(view, view.topology());
        if (!absent.isEmpty() && !view.topology().repair()) {
            throw refused("nothing was repaired: the shard '" + absent.get(0)
                    + "' does not respond, and may have the missing slots. Start its"
                    + " servers; if they run at new addresses, run: concord shards add " + absent.get(0)
                    + " HOST:PORT,...");
        }
        if (!change.isDryRun()) {
            editor.change(TopologyChanges::repair);
        }
        return ChangeEffects.ofRepair(view);
    }

    /** Returns the names of the shards that have neither responded nor been declared lost. */
    private static List<String> absent(ClusterView view, Topology topology) {
        return topology.shards().stream()
                .filter(shard ->
                        shard.state() != Topology.State.LOST && !view.states().containsKey(shard.id()))
                .map(Topology.Shard::name)
                .toList();
    }
}
