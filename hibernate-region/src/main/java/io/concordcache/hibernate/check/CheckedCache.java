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

    /** Returns a change of all roles and query spaces. */
    ConnectionChanges everything();
}
