package io.concordcache.admin;

import io.concordcache.raft.access.CallerIdentity;
import io.concordcache.raft.access.Grants;
import io.concordcache.raft.access.Grants.Grant;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.tls.PeerCertificate;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A caller's identity and the grants in effect for its request.
 *
 * @param grants null if access control is off
 */
record CallerPermissions(CallerIdentity identity, @Nullable Grants grants) {
    private static final Set<Role> ALL = EnumSet.allOf(Role.class);

    /** Returns the caller's name for the audit log. */
    String name() {
        if (grants != null) {
            return grants.name(identity);
        }
        return hasCertificate() ? identity.peer().toString() : "anybody";
    }

    boolean hasCertificate() {
        return !identity.peer().equals(PeerCertificate.NOBODY);
    }

    /**
     * Checks that the caller has the required roles.
     *
     * @throws RequestRejectedException if it does not; the message names the missing role
     */
    void require(Consumer<Needs> asked) {
        if (grants != null) {
            grants.require(identity, asked);
        }
    }

    /** Returns whether the caller has the access role {@code admin} for the whole cluster. */
    boolean isAdmin() {
        try {
            require(Needs::cluster);
            return true;
        } catch (RequestRejectedException e) {
            return false;
        }
    }

    Set<Role> roles(String cacheName) {
        return grants == null ? ALL : grants.roles(identity, cacheName);
    }

    List<Grant> granted() {
        return grants == null ? List.of(new Grant(ALL, "*")) : grants.of(identity);
    }
}
