package io.concordcache.metrics;

import io.concordcache.raft.store.RoleUse;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Identifies one counter of a Hibernate role. */
record RoleSeries(String name, String description, Tags tags) {
    /** Returns the counters of this process and, on a member, of its clients. A miss reason appears with its first miss. */
    static Map<RoleSeries, Long> sample(List<RoleUse> own, List<RoleUse> ofClients) {
        Map<RoleSeries, Long> counts = new HashMap<>();
        add(counts, "concord.role", " by this process", own);
        add(counts, "concord.client.role", " by this member's clients", ofClients);
        return counts;
    }

    private static void add(Map<RoleSeries, Long> counts, String prefix, String who, List<RoleUse> roles) {
        for (RoleUse use : roles) {
            Tags tags = Tags.of("cache", use.cacheName(), "role", use.role());
            counts.put(new RoleSeries(prefix + ".hits", "Hits of a Hibernate role" + who, tags), use.hits());
            counts.put(
                    new RoleSeries(prefix + ".verified.hits", "Hits compared with the database" + who, tags),
                    use.verifiedHits());
            counts.put(
                    new RoleSeries(prefix + ".wrong.hits", "Hits found to differ from the database" + who, tags),
                    use.wrongHits());
            use.misses()
                    .forEach((reason, count) -> counts.put(
                            new RoleSeries(
                                    prefix + ".misses", "Misses of a Hibernate role" + who, tags.and("reason", reason)),
                            count));
        }
    }
}
