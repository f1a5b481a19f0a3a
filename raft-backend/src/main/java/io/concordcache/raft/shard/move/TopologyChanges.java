package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Decides an operator's changes of the topology. A repeated request changes nothing, so a command can be run again after a crash. Each
 * method throws a {@link RequestRejectedException} that says why a change is refused.
 */
public final class TopologyChanges {
    private TopologyChanges() {}

    /** Adds a shard, or cancels its removal. */
    public static Topology add(Topology now, String name, List<String> servers) {
        if (!Topology.isShardName(name)) {
            throw refused(Topology.NAME_RULE);
        }
        Topology.Shard known = now.shard(name);
        if (known != null && (known.id() == Topology.HOME || Collections.disjoint(known.servers(), servers))) {
            throw refused("there is already a shard '" + name
                    + "' with other servers, and these do not have its data; choose another name");
        }
        if (known != null && known.isStaying()) {
            return now;
        }
        if (known != null && known.state() == Topology.State.LEAVING) {
            return with(now, known.in(Topology.State.JOINING));
        }
        requireSettled(now);
        for (Topology.Shard other : now.shards()) {
            if (!Collections.disjoint(other.servers(), servers)) {
                throw refused("the shard '" + name + "' was not added: the servers " + servers
                        + " are already the shard '" + other.name() + "' of this cluster");
            }
        }
        List<Topology.Shard> shards = new ArrayList<>(now.shards());
        shards.add(new Topology.Shard(now.version() + 1, name, servers, Topology.State.JOINING));
        return now.next(shards);
    }

    /** Changes the addresses of a shard. */
    public static Topology relocate(Topology now, Topology.Shard shard, List<String> servers) {
        return Set.copyOf(servers).equals(Set.copyOf(shard.servers()))
                ? now
                : with(now, new Topology.Shard(shard.id(), shard.name(), servers, shard.state()));
    }

    /** Turns the removal of a shard that was declared lost, but responds, into one that keeps its data. */
    public static Topology rescue(Topology now, Topology.Shard shard) {
        Topology next = with(now, shard.in(Topology.State.LEAVING));
        boolean hasLost = next.shards().stream().anyMatch(each -> each.state() == Topology.State.LOST);
        return new Topology(next.version(), next.shards(), hasLost, next.allowClockSkew());
    }

    /** Removes a shard after its slots have moved, or cancels its addition. */
    public static Topology remove(Topology now, String name) {
        Topology.Shard shard = removable(now, name);
        if (!shard.isStaying()) {
            return now;
        }
        if (shard.state() == Topology.State.ACTIVE) {
            requireSettled(now);
        }
        return with(now, shard.in(Topology.State.LEAVING));
    }

    /** Removes a shard that is gone for good; its slots begin empty. */
    public static Topology abandon(Topology now, String name) {
        Topology.Shard shard = removable(now, name);
        if (shard.state() == Topology.State.LOST) {
            return now;
        }
        Topology next = with(now, shard.in(Topology.State.LOST));
        return new Topology(next.version(), next.shards(), true, next.allowClockSkew());
    }

    /** Recreates, empty, the slots that have no owner. */
    public static Topology repair(Topology now) {
        return now.repair() ? now : new Topology(now.version() + 1, now.shards(), true, now.allowClockSkew());
    }

    /** Sets whether slots may move between shards whose clocks differ. */
    public static Topology allowClockSkew(Topology now, boolean allow) {
        return now.allowClockSkew() == allow ? now : new Topology(now.version() + 1, now.shards(), now.repair(), allow);
    }

    private static Topology.Shard removable(Topology now, String name) {
        Topology.Shard shard = now.shard(name);
        if (shard == null) {
            throw refused("there is no shard '" + name + "'; the shards are "
                    + now.shards().stream().map(Topology.Shard::name).toList());
        }
        if (shard.id() == Topology.HOME) {
            throw refused(
                    now.shards().size() == 1
                            ? "the shard 'home' is the last one, and cannot be removed"
                            : "the shard 'home' holds the ordinary caches and all definitions, and cannot be removed");
        }
        return shard;
    }

    private static Topology with(Topology now, Topology.Shard changed) {
        return now.next(now.shards().stream()
                .map(shard -> shard.id() == changed.id() ? changed : shard)
                .toList());
    }

    private static void requireSettled(Topology now) {
        if (!now.isSettled()) {
            String what = now.shards().stream()
                    .filter(shard -> shard.state() != Topology.State.ACTIVE)
                    .map(shard ->
                            "the shard '" + shard.name() + "' is being " + (shard.isStaying() ? "added" : "removed"))
                    .findFirst()
                    .orElse("a repair is running");
            throw refused("another change is in progress: " + what + "; wait for it with: concord shards rebalance");
        }
    }

    private static RequestRejectedException refused(String why) {
        return new RequestRejectedException(Reason.PARTITIONED, why);
    }
}
