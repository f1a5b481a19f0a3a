package io.concordcache.raft.store.admin;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import java.util.List;

/**
 * An operator's change of the shards, which a server of the home shard checks.
 *
 * @param name of the shard; empty for a change of all shards
 * @param servers of a shard to add
 * @param isDryRun whether to only check and describe the change
 */
public record ShardChange(Kind kind, String name, List<String> servers, boolean isDryRun) {
    public ShardChange {
        servers = List.copyOf(servers);
    }

    /** The order is part of the wire format. */
    public enum Kind {
        ADD,
        REMOVE,
        /** A removal that may evict entries to make room. */
        REMOVE_EVICTING,
        /** A removal without the shard's data. */
        REMOVE_LOST,
        REPAIR,
        /** Lets the pending moves evict entries to make room. */
        EVICT
    }

    /** Checks changes, and records them in the home shard's log. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Blocks for a few operation timeouts at most.
         *
         * @return what the change moves, loses or risks, for the operator: warnings for an addition, otherwise phrases that complete "this would"
         * @throws StoreException if it is refused, or the home shard does not respond
         */
        List<String> changeShards(ShardChange change);
    }

    public static ShardChange of(Kind kind, String name) {
        return new ShardChange(kind, name, List.of(), false);
    }

    public ShardChange asDryRun() {
        return new ShardChange(kind, name, servers, true);
    }

    public static ShardChange addition(String name, List<Member> servers) {
        return new ShardChange(
                Kind.ADD, name, servers.stream().map(Member::address).toList(), false);
    }
}
