package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which entries a lock on a role removes. It refuses loads of all of them.
 *
 * @param since removes those stored at this timestamp or later
 * @param ids also removes those with these encoded identifiers, for any tenant
 */
public record RoleLock(long since, Set<Bytes> ids) {
    public static final RoleLock ALL = storedSince(0);

    public static RoleLock storedSince(long timestamp) {
        return new RoleLock(timestamp, Set.of());
    }

    public static RoleLock ofIds(List<Bytes> ids) {
        return new RoleLock(Long.MAX_VALUE, Set.copyOf(ids));
    }

    public boolean isAll() {
        return since == 0;
    }

    public RoleLock union(RoleLock other) {
        Set<Bytes> both = new HashSet<>(ids);
        both.addAll(other.ids);
        return isAll() || other.isAll() ? ALL : new RoleLock(Math.min(since, other.since), both);
    }
}
