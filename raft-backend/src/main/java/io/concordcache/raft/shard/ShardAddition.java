package io.concordcache.raft.shard;

import static io.concordcache.raft.shard.TopologyEditor.refused;

import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.move.AnnouncementPolicy;
import io.concordcache.raft.shard.move.ChangeEffects;
import io.concordcache.raft.shard.move.TopologyChanges;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks and records {@code concord shards add}: a new shard, or the addresses of one that has this cluster's data. Blocks. */
final class ShardAddition {
    private static final List<String> DURABILITIES = List.of("memory", "disk", "fsync");

    private final TopologyEditor editor;
    private final String name;
    private final List<String> servers;

    ShardAddition(TopologyEditor editor, String name, List<String> servers) {
        this.editor = editor;
        this.name = name;
        this.servers = servers;
    }

    /** Returns warnings for the operator. */
    List<String> run() {
        if (editor.home().identity().shardId() == ShardIdentity.UNCLAIMED) {
            editor.change(now -> now.next(now.shards())); // gives the home shard its id
        }
        Topology topology = editor.store().awaitConfirmation().identity().topology();
        Topology.Shard known = topology.shard(name);
        if (known != null && (known.id() == Topology.HOME || !Collections.disjoint(known.servers(), servers))) {
            editor.change(this::add);
            return List.of();
        }
        if (known == null) {
            var _ = add(topology); // refuses without waiting for the servers
        }
        ShardState candidate = readCandidate();
        ShardState home = editor.home();
        if (known != null
                && candidate.identity().homeId() == home.identity().homeId()
                && candidate.identity().shardId() == known.id()) {
            ShardState current =
                    editor.view(editor.store().operationTimeout()).states().get(known.id());
            if (current != null
                    && current.registry().isEnrolled()
                    && Collections.disjoint(
                            current.group().voters(), candidate.group().voters())) {
                throw notAdded("it still runs at " + known.servers() + ", so the servers " + servers
                        + " have a copy of its data directories; stop one of the two");
            }
            relocate(known.id());
            return List.of();
        }
        if (known == null && isForgotten(candidate, home)) {
            ShardCommand restore =
                    AnnouncementPolicy.announce(candidate, home, shard -> true).step();
            if (restore != null && editor.execute(restore)) {
                relocate(candidate.identity().shardId());
                return List.of();
            }
        }
        String why = known == null ? refusal(candidate, home) : null;
        if (why != null) {
            throw notAdded(why);
        }
        editor.change(this::add);
        return durabilityWarning(candidate.group(), home.group());
    }

    private Topology add(Topology now) {
        return TopologyChanges.add(now, name, servers);
    }

    private void relocate(long shardId) {
        editor.change(now -> {
            Topology.Shard shard = now.shard(shardId);
            return shard == null ? now : TopologyChanges.relocate(now, shard, servers);
        });
    }

    private RequestRejectedException notAdded(@Nullable String why) {
        return refused("the shard '" + name + "' was not added: " + why);
    }

    private ShardState readCandidate() {
        try (CacheStore candidate =
                editor.store().connector().connect(new Topology.Shard(1, name, servers, Topology.State.JOINING))) {
            return candidate.shardState();
        } catch (StartException | StoreException | IllegalArgumentException e) {
            throw notAdded(e.getMessage());
        }
    }

    private boolean isForgotten(ShardState candidate, ShardState home) {
        Topology.Shard self = candidate.identity().topology().shard(name);
        return self != null
                && self.id() == candidate.identity().shardId()
                && AnnouncementPolicy.isHomeOf(candidate, home);
    }

    private @Nullable String refusal(ShardState candidate, ShardState home) {
        ShardIdentity other = candidate.identity();
        boolean isSameCluster = other.homeId() == home.identity().homeId();
        Topology.Shard same = isSameCluster ? home.identity().topology().shard(other.shardId()) : null;
        String these = "the servers " + servers;
        if (same != null) {
            return these + " are already the shard '" + same.name() + "' of this cluster";
        } else if (other.shardId() != ShardIdentity.UNCLAIMED && isSameCluster) {
            long entries = ChangeEffects.entries(candidate);
            return entries == 0 || home.registry().removed().contains(other.shardId())
                    ? these
                            + " were removed from this cluster while they were down; start them with empty data directories"
                    : these + " hold " + entries
                            + " entries of a shard that the home shard does not list. Unless it was removed with --lost,"
                            + " restart the home shard with its newest data directories";
        } else if (other.shardId() != ShardIdentity.UNCLAIMED) {
            return these
                    + " belong to another cluster; check the addresses. If this home shard replaces one that lost its data, restart them with --home";
        } else if (candidate.ordinaryCaches() > 0) {
            return these + " hold caches of their own, so they are another cluster; check the addresses";
        }
        // Otherwise the new shard could get the id of a forgotten one.
        return home.isSuspended()
                ? "the home shard is not confirmed yet after its restart; see 'concord shards list', and retry"
                : null;
    }

    private List<String> durabilityWarning(ShardGroup added, ShardGroup home) {
        if (added.id() == 0 || home.id() == 0 || added.durability() >= home.durability()) {
            return List.of();
        }
        return List.of("the shard '" + name + "' has durability " + DURABILITIES.get(added.durability())
                + ", but the home shard has "
                + DURABILITIES.get(home.durability()) + ": "
                + (added.isInMemory()
                        ? "its entries are lost when its servers stop"
                        : "a power loss can lose its newest writes"));
    }
}
