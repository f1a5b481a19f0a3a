package io.concordcache.raft.store.admin;

import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RoleUse;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one member's process and of its clients, since the member started. No read is counted by two members. Internal to Concord.
 *
 * @param caches by cache name
 * @param roles a role may occur twice: for the process and for its clients
 */
public record MemberUsage(Map<String, ReadCounts> caches, List<RoleUse> roles) {
    public MemberUsage {
        caches = Map.copyOf(caches);
        roles = List.copyOf(roles);
    }

    /** Implemented by the {@link ClusterAdmin} of a member or a single node. */
    public interface Source {
        /**
         * Returns each member's usage by its name; null for one that does not respond. Blocks for a
         * second at most.
         */
        Map<String, @Nullable MemberUsage> usage();

        /** Returns the totals that this member's clients have reported. Does not block. */
        List<RoleUse> clientRoles();
    }
}
