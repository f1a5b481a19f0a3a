package io.concordcache.raft.core.shard;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a cluster, as the home shard's log defines them.
 *
 * @param version incremented by each change
 * @param shards the home shard first
 * @param repair whether an operator has asked to recreate, empty, the slots that have no owner
 * @param allowClockSkew whether slots may move between shards whose clocks differ
 */
public record Topology(long version, List<Shard> shards, boolean repair, boolean allowClockSkew) {
    /** The id of the shard that holds the topology, all cache definitions and the ordinary caches. */
    public static final long HOME = 0;

    /** The topology of a cluster to which no shard was ever added. */
    public static final Topology INITIAL =
            new Topology(0, List.of(new Shard(HOME, "home", List.of(), State.ACTIVE)), false, false);

    /** Describes {@link #isShardName}. */
    public static final String NAME_RULE =
            "a shard's name has 1 to 63 letters, digits, dots, hyphens and underscores, and starts with a letter or digit";

    public static boolean isShardName(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    }

    public Topology {
        shards = List.copyOf(shards);
        if (shards.isEmpty() || shards.get(0).id() != HOME || shards.get(0).state() != State.ACTIVE) {
            throw new IllegalArgumentException("a topology must begin with an active home shard");
        }
        if (shards.stream().mapToLong(Shard::id).distinct().count() < shards.size()) {
            throw new IllegalArgumentException("duplicate shard id");
        }
    }

    /**
     * One Raft group of the cluster.
     *
     * @param id never reused in this cluster
     * @param servers the addresses of some of its members; empty for the home shard
     */
    public record Shard(long id, String name, List<String> servers, State state) {
        public Shard {
            servers = List.copyOf(servers);
            if (id < HOME) {
                throw new IllegalArgumentException("negative shard id " + id);
            }
        }

        /** Returns whether this shard should own slots. */
        public boolean isStaying() {
            return state == State.ACTIVE || state == State.JOINING;
        }

        public Shard in(State next) {
            return new Shard(id, name, servers, next);
        }
    }

    /** The life cycle of a shard. */
    public enum State {
        /** Receiving its share of the slots. */
        JOINING,
        ACTIVE,
        /** Handing its slots to the others. */
        LEAVING,
        /** Being removed without its data; it is no longer contacted. */
        LOST
    }

    public @Nullable Shard shard(long id) {
        return shards.stream().filter(shard -> shard.id() == id).findFirst().orElse(null);
    }

    public @Nullable Shard shard(String name) {
        return shards.stream()
                .filter(shard -> shard.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether no addition, removal or repair is in progress. */
    public boolean isSettled() {
        return !repair && shards.stream().allMatch(shard -> shard.state() == State.ACTIVE);
    }

    /** Returns the next version, with these shards. */
    public Topology next(List<Shard> others) {
        return new Topology(version + 1, others, repair, allowClockSkew);
    }
}
