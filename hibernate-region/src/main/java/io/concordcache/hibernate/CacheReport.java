package io.concordcache.hibernate;

import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUse;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/**
 * The hits, misses by reason, and verified and wrong hits of one session factory since its start; see {@code docs/hibernate.md}.
 * Immutable.
 */
public final class CacheReport {
    private final List<RoleUse> roles;
    private final Map<RoleClears.Key, Long> clears;

    private CacheReport(SessionFactoryCache cache) {
        roles = cache.roleUses().stream()
                .sorted(Comparator.comparingLong(RoleUse::wrongHits)
                        .thenComparingLong(RoleUse::totalMisses)
                        .reversed()
                        .thenComparing(RoleUse::role))
                .toList();
        clears = RoleClears.of(cache.store().store()).counts();
    }

    /**
     * Returns the current counts of an entity manager factory or session factory. Sends no request to the store.
     *
     * @param factory not null; may be a container's proxy
     * @throws IllegalStateException if it is closed, or Concord is not its second-level cache
     */
    public static CacheReport of(EntityManagerFactory factory) {
        if (!factory.isOpen()) {
            throw new IllegalStateException("the session factory is closed");
        }
        SessionFactoryImplementor sessions = factory.unwrap(SessionFactoryImplementor.class);
        ConcordRegionFactory regions = ConcordRegionFactory.of(sessions);
        if (regions == null) {
            throw new IllegalStateException("Concord is not the second-level cache of this session factory");
        }
        return new CacheReport(regions.cacheOf(sessions));
    }

    /** Returns all roles and query regions, those with the most wrong hits first, then those with the most misses. */
    public List<RoleUse> roles() {
        return roles;
    }

    /** Returns the counts for a {@link RoleUse#role}, or nothing if it is not cached. */
    public Optional<RoleUse> role(String name) {
        return roles.stream().filter(each -> each.role().equals(name)).findFirst();
    }

    /** Returns the number of hits of all roles that were compared with the database. */
    public long verifiedHits() {
        return roles.stream().mapToLong(RoleUse::verifiedHits).sum();
    }

    /** Returns the number of hits of all roles that differed from the database. */
    public long wrongHits() {
        return roles.stream().mapToLong(RoleUse::wrongHits).sum();
    }

    /** Returns how often this JVM has cleared a role, by cause. */
    public Map<String, Long> clears(RoleUse role) {
        Map<String, Long> byCause = new TreeMap<>();
        clears.forEach((key, count) -> {
            if (key.cacheName().equals(role.cacheName()) && key.role().equals(role.role())) {
                byCause.put(key.cause(), count);
            }
        });
        return Collections.unmodifiableMap(byCause);
    }

    /** Returns a few lines for each role. The format may change. */
    @Override
    public String toString() {
        return roles.isEmpty()
                ? "Nothing is cached"
                : roles.stream().map(this::describe).collect(Collectors.joining("\n"));
    }

    private String describe(RoleUse role) {
        return role.role() + ": hits " + role.hits() + ", misses " + role.totalMisses() + ", verified "
                + role.verifiedHits() + ", wrong " + role.wrongHits()
                + line("misses", role.misses())
                + line("clears", clears(role))
                + role.remedy().map(remedy -> "\n  remedy: " + remedy).orElse("");
    }

    private static String line(String title, Map<String, Long> counts) {
        return counts.isEmpty()
                ? ""
                : counts.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", ", "\n  " + title + ": ", ""));
    }
}
