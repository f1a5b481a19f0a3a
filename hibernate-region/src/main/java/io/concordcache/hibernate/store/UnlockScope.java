package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Slot;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What an unlock releases, so that later transactions can tell whether it concerns them. A role is named by its cache and its key prefix,
 * which are the same for all session factories and nodes.
 *
 * @param keys the locked keys and query spaces
 * @param lockedRoles the roles that are locked as a whole or in part
 * @param unfilledRoles the roles in which the unlock leaves some key without an entry
 */
public record UnlockScope(Set<Slot> keys, Set<Slot> lockedRoles, Set<Slot> unfilledRoles) {
    static final UnlockScope EMPTY = new UnlockScope(Set.of(), Set.of(), Set.of());

    /** Returns the scope of an unlock whose keys are not known. */
    static UnlockScope ofRoles(Set<RoleHandle> roles, List<Slot> spaces) {
        Set<Slot> names = namesOf(roles);
        return new UnlockScope(Set.copyOf(spaces), names, names);
    }

    /** Returns the names of those roles whose regions are open. */
    public static Set<Slot> namesOf(Set<RoleHandle> roles) {
        Set<Slot> names = new HashSet<>();
        for (RoleHandle role : roles) {
            if (role.region().isOpen()) {
                names.add(role.region().slot(role.prefix()));
            }
        }
        return names;
    }

    /** Returns whether the unlock may release a key of this role. */
    public boolean covers(RoleHandle role, Slot key) {
        return keys.contains(key) || lockedRoles.contains(new Slot(key.cacheId(), role.prefix()));
    }
}
