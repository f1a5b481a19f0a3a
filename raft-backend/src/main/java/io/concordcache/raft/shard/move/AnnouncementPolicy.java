package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides what the leader of an added shard, or of a group that is to become one, tells the home shard. */
public final class AnnouncementPolicy {
    /**
     * What to do.
     *
     * @param step for the home shard; null for none
     * @param isRemoved whether this shard must suspend itself
     * @param problem for the operator; empty for none
     */
    public record Decision(@Nullable ShardCommand step, boolean isRemoved, String problem) {}

    private static final Decision NOTHING = new Decision(null, false, "");

    private AnnouncementPolicy() {}

    private static Decision send(ShardCommand step) {
        return new Decision(step, false, "");
    }

    private static Decision problem(String problem) {
        return new Decision(null, false, problem);
    }

    /** Returns whether a group is the home shard of this added one, possibly from before it had shards. */
    public static boolean isHomeOf(ShardState own, ShardState other) {
        long group = own.registry().group(Topology.HOME).id();
        return !other.identity().isDataShard()
                && ((other.identity().shardId() == Topology.HOME
                                && other.identity().homeId() == own.identity().homeId())
                        || (group != 0 && group == other.group().id()));
    }

    /**
     * Decides for an added shard.
     *
     * @param home read after {@code own}; {@link #isHomeOf its home shard}, or the group that an operator has named in its place
     * @param leadsHere whether a shard's addresses reach this group
     */
    public static Decision announce(ShardState own, ShardState home, Predicate<Topology.Shard> leadsHere) {
        long id = own.identity().shardId();
        Topology topology = home.identity().topology();
        boolean isSameCluster = home.identity().homeId() == own.identity().homeId();
        if (!own.registry().isEnrolled()) {
            return NOTHING;
        }
        if (home.identity().isDataShard()
                || (!isSameCluster && topology.shards().size() > 1)) {
            return problem(
                    "the servers of the home shard now belong to another sharded cluster; check shard.home. If they replace a home shard that lost its data, remove the shards that were added to it, and this one rejoins");
        }
        if (!isHomeOf(own, home)
                && home.ordinaryCaches() > 0
                && Collections.disjoint(
                        home.group().voters(),
                        own.registry().group(Topology.HOME).voters())) {
            return problem(
                    "the servers in shard.home have caches, and none of the home shard's addresses, so they seem to be another cluster;"
                            + " check shard.home. A replacement at new addresses must start before the applications");
        }
        if (isSameCluster && home.registry().removed().contains(id)) {
            return new Decision(
                    null, true, "this shard was removed from its cluster, and serves no slots; stop its servers");
        }
        Topology.Shard known = topology.shard(id);
        if (known == null || TopologyRestorer.isSuperseded(home, own)) {
            return send(TopologyRestorer.restore(home, own));
        }
        ShardGroup registered = home.registry().group(id);
        List<String> voters = own.group().voters();
        boolean isKnownGroup = !registered.isOtherThan(own.group());
        // Addresses that no member has ever advertised are a load balancer's, or another network's.
        boolean isAlias =
                isKnownGroup && voters.equals(registered.voters()) && Collections.disjoint(voters, known.servers());
        if (voters.isEmpty() || known.servers().containsAll(voters) || isAlias || leadsHere.test(known)) {
            return NOTHING;
        }
        return isKnownGroup
                ? send(new ShardCommand.SetTopology(TopologyChanges.relocate(topology, known, voters)))
                : problem("the home shard knows the servers " + known.servers()
                        + " in place of these; if that is outdated, run: concord shards add " + known.name() + " "
                        + String.join(",", voters));
    }

    /** Returns why an unclaimed group does not register under this name; empty if it does, or if the coordinator is about to claim it. */
    public static String registrationProblem(String name, ShardState own, ShardState home) {
        Topology.Shard known = home.identity().topology().shard(name);
        if (known != null) {
            return Collections.disjoint(known.servers(), own.group().voters())
                    ? "the shard '" + name + "' is at " + known.servers()
                            + ", and these servers have none of its data; start them with its"
                            + " data directories, or under another name. They register once that shard is removed"
                    : "";
        }
        return own.identity().homeId() != 0
                        && own.identity().homeId() == home.identity().homeId()
                ? "this shard was removed from its cluster; stop its servers, or run: concord shards add " + name + " "
                        + String.join(",", own.group().voters())
                : "";
    }
}
