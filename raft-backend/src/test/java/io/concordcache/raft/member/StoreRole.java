package io.concordcache.raft.member;

import java.net.URI;
import java.util.List;
import java.util.function.Function;

/** The deployments in which the tests of all modules run: the relation of an application to its store. */
public enum StoreRole {
    SINGLE_NODE,
    MEMBER,
    CLIENT,
    /** A client of three shards, with all caches partitioned. */
    PARTITIONED;

    /** The roles of {@link BasicRoles}. */
    public static final List<StoreRole> BASIC = List.of(SINGLE_NODE, MEMBER, CLIENT);

    /**
     * Starts a cluster of three, and returns a member or a client of it.
     *
     * @param settings for all nodes, as a URI query
     * @param opener opens each node; its owner closes them
     */
    public <T> T openInCluster(String settings, Function<URI, T> opener) {
        if (this != MEMBER && this != CLIENT) {
            throw new IllegalStateException(this + " is not a role in a cluster of three");
        }
        List<String> addresses = FreePorts.addresses(3);
        List<T> members = LocalCluster.openMembers(addresses, settings, opener);
        return this == MEMBER
                ? members.get(0)
                : opener.apply(URI.create("concord://" + String.join(",", addresses) + "?" + settings));
    }
}
