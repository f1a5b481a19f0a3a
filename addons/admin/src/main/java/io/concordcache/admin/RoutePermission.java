package io.concordcache.admin;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Role;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The permission that a route requires. The OpenAPI document has these names in lower case. */
enum RoutePermission {
    /** No authentication. */
    NONE,
    /** Any role on any cache. */
    ANY,
    /** Read the entries of the cache. */
    READ,
    /** Write the entries of the cache. */
    WRITE,
    /** Create and destroy the cache. */
    ADMIN,
    /** Administer the cluster. */
    CLUSTER;

    /**
     * Adds the required role to {@code needs}.
     *
     * @param cache the cache named in the path; null if it is named in the body, in which case the handler checks the
     *     role
     */
    void addTo(Needs needs, @Nullable String cache) {
        switch (this) {
            case NONE -> {}
            case ANY -> needs.anyRole();
            case READ -> role(needs, Role.READ, cache);
            case WRITE -> role(needs, Role.WRITE, cache);
            case ADMIN -> role(needs, Role.ADMIN, cache);
            case CLUSTER -> needs.cluster();
        }
    }

    private static void role(Needs needs, Role role, @Nullable String cache) {
        if (cache == null) {
            needs.anyRole();
        } else {
            needs.role(role, cache);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
