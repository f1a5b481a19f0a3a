package io.concordcache.hibernate.check;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import java.util.List;

/** What the {@link DatabaseCheck} does to the cache of its session factory. */
public interface CheckedCache {
    /** Returns the open regions. */
    List<BaseRegion> regions();

    /** Clears regions now, or suspends this instance's reads until that is possible. */
    void clear(List<BaseRegion> regions);

    /** Precedes the clear after a migration or failover, which would otherwise pass for a write of the application. Does not block. */
    void onForeignChange();

    /** Follows that clear, and tells the other instances of its cause. */
    void reportForeignChange();

    /** Returns a change of all roles and query spaces. */
    ConnectionChanges everything();
}
