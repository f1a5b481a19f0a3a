package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Restores the topology of a home shard that was rolled back, from an added shard's copy. Either may have changes that the other lacks. */
final class TopologyRestorer {
    private TopologyRestorer() {}

    /** Returns whether the copy shows that the home shard was rolled back. It must not have been written after the home state was read. */
    static boolean isBehind(ShardState home, ShardState added) {
        Topology own = home.identity().topology();
        Topology copy = added.identity().topology();
        return copy.version() > own.version()
                || copy.shards().stream()
                        .anyMatch(shard -> own.shard(shard.id()) == null
                                && !home.registry().removed().contains(shard.id()));
    }

    /** Returns whether the added shard follows a replacement or a recovery of this home shard. Only the added shard can undo that. */
    static boolean isSuperseded(ShardState home, ShardState added) {
        ShardGroup followed = added.registry().group(Topology.HOME);
        return added.identity().homeId() == home.identity().homeId()
                && isOtherLog(followed, home.group())
                && isOtherLog(followed, home.registry().group(Topology.HOME))
                && added.identity().topology().version()
                        > home.identity().topology().version();
    }

    private static boolean isOtherLog(ShardGroup one, ShardGroup other) {
        return one.isOtherThan(other) || (one.id() == other.id() && one.recoveries() != other.recoveries());
    }

    /** Returns the step that gives the home shard all shards that either knows, except the removed ones. */
    static RecoveryStep.RestoreTopology restore(ShardState home, ShardState added) {
        Topology own = home.identity().topology();
        Topology copy = added.identity().topology();
        boolean isSameCluster = home.identity().homeId() == added.identity().homeId();
        ShardRegistry known = isSameCluster ? home.registry() : ShardRegistry.NONE;
        // A home shard that has served since its rollback may have put a removed shard to use again.
        boolean prefersCopy = home.isSuspended() && copy.version() > own.version();

        Map<Long, Topology.Shard> shards = new TreeMap<>();
        Map<Long, ShardGroup> groups = new TreeMap<>(added.registry().groups());
        groups.putAll(known.groups());
        Set<Long> removed = new TreeSet<>(added.registry().removed());
        copy.shards().forEach(shard -> shards.put(shard.id(), shard));
        for (Topology.Shard shard : own.shards()) {
            Topology.Shard other = shards.get(shard.id());
            if (!prefersCopy) {
                removed.remove(shard.id());
            }
            if (other == null) {
                shards.put(shard.id(), shard);
            } else {
                // The addresses come from the same side as the group, or they would look like a load balancer's.
                Topology.Shard located = known.groups().containsKey(shard.id()) ? shard : other;
                shards.put(
                        shard.id(),
                        located.in((prefersCopy && shard.state() != Topology.State.LOST ? other : shard).state()));
            }
        }
        removed.addAll(known.removed());
        shards.keySet().removeAll(removed);

        Topology merged = new Topology(
                Math.max(own.version(), copy.version()) + 1,
                withDistinctNames(shards.values()),
                shards.values().stream().anyMatch(shard -> shard.state() == Topology.State.LOST),
                (prefersCopy ? copy : own).allowClockSkew());
        return new RecoveryStep.RestoreTopology(
                own.version(),
                added.identity().homeId(),
                merged,
                new ShardRegistry(groups, Set.of(), false).without(removed),
                added.identity().epoch());
    }

    private static List<Topology.Shard> withDistinctNames(Collection<Topology.Shard> shards) {
        Set<String> names = new TreeSet<>();
        List<Topology.Shard> renamed = new ArrayList<>();
        for (Topology.Shard shard : shards) {
            String name = names.add(shard.name()) ? shard.name() : shard.name() + "-" + shard.id();
            renamed.add(new Topology.Shard(shard.id(), name, shard.servers(), shard.state()));
        }
        return renamed;
    }
}
