package io.concordcache.raft.store;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * How the lookups of one Hibernate entity, collection, natural id or query region were served. No count is negative.
 *
 * @param cacheName the name of the region's cache in the store
 * @param role the root entity's name, that name with {@code ##NaturalId}, the collection's path, or the query region's name
 * @param hits includes those that were sampled for verification
 * @param misses by reason, without zeros; {@code docs/hibernate-reference.md} lists the reasons, and later releases may add others
 * @param verifiedHits hits that were compared with the database, including the wrong ones
 * @param wrongHits hits that differed from the database
 */
public record RoleUse(
        String cacheName, String role, long hits, Map<String, Long> misses, long verifiedHits, long wrongHits) {
    public RoleUse {
        Map<String, Long> sorted = new TreeMap<>(misses);
        if ((hits | verifiedHits | wrongHits) < 0 || sorted.values().stream().anyMatch(count -> count < 0)) {
            throw new IllegalArgumentException("the counts of a role must not be negative");
        }
        sorted.values().removeIf(count -> count == 0);
        misses = Collections.unmodifiableMap(sorted);
    }

    /** Returns the number of misses for all reasons. */
    public long totalMisses() {
        return misses.values().stream().reduce(0L, RegionUse::sum);
    }

    /**
     * Returns advice on wrong hits if there are any. Otherwise it addresses the most frequent reason for misses that has an observed cause and
     * makes up a substantial share of the lookups, and is empty if there is none. The wording and the thresholds may change.
     */
    public Optional<String> remedy() {
        if (wrongHits > 0) {
            return Optional.of(
                    "Entries differed from the database. Look for a writer that bypasses this cache, such as plain SQL; evict after it, or on PostgreSQL set hibernate.cache.concord.sql-changes.");
        }
        long lookups = RegionUse.sum(hits, totalMisses());
        // Keeping query results for longer does not help if writes outdate most of them.
        boolean areEntriesUsable = hits >= misses.getOrDefault(MissReason.OUTDATED.label(), 0L);
        return misses.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .flatMap(each -> Stream.ofNullable(MissReason.ofLabel(each.getKey()))
                        .filter(reason -> reason.deservesRemedy(each.getValue(), hits, lookups)))
                .filter(reason -> areEntriesUsable || (reason != MissReason.EVICTED && reason != MissReason.EXPIRED))
                .findFirst()
                .map(MissReason::remedy);
    }

    /** Returns the sums under this role's names. They stop at {@link Long#MAX_VALUE}. */
    public RoleUse plus(RoleUse other) {
        Map<String, Long> sums = new TreeMap<>(misses);
        other.misses.forEach((reason, count) -> sums.merge(reason, count, RegionUse::sum));
        return new RoleUse(
                cacheName,
                role,
                RegionUse.sum(hits, other.hits),
                sums,
                RegionUse.sum(verifiedHits, other.verifiedHits),
                RegionUse.sum(wrongHits, other.wrongHits));
    }

    /** Returns the increase of each count, or 0 where it has decreased. */
    public RoleUse since(RoleUse earlier) {
        Map<String, Long> increases = new TreeMap<>(misses);
        increases.replaceAll((reason, count) -> Math.max(0, count - earlier.misses.getOrDefault(reason, 0L)));
        return new RoleUse(
                cacheName,
                role,
                Math.max(0, hits - earlier.hits),
                increases,
                Math.max(0, verifiedHits - earlier.verifiedHits),
                Math.max(0, wrongHits - earlier.wrongHits));
    }
}
