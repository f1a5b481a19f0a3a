package io.concordcache.raft.client;

import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.wire.Request;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds the use of a client's Hibernate regions to its periodic probe, which it sends with or without a lease. A lost report is not
 * repeated. Not thread-safe.
 */
final class RegionReporter {
    private Map<String, CacheUse> reported = Map.of();

    /** Returns a probe with the counts since the last one, or a plain probe if there are none. */
    Request nextProbe(Map<String, CacheUse> totals) {
        Map<String, RegionUse> added = new HashMap<>();
        totals.forEach((cache, use) -> added.put(
                cache,
                use.region().since(reported.getOrDefault(cache, CacheUse.NONE).region())));
        added.values().removeIf(RegionUse.NONE::equals);
        reported = totals;
        return added.isEmpty() ? new Request.Probe(null) : new Request.ReportingProbe(added);
    }
}
