package io.concordcache.hibernate;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/**
 * The hits, misses by reason, and verified and wrong hits of one session factory since its start; see {@code docs/hibernate.md}.
 * Immutable.
 */
public final class CacheReport {
    private final List<RoleUse> roles;
    private final Map<RoleClears.Key, Long> clears;
    private final Map<List<String>, Map<String, Long>> unverified = new HashMap<>();
    private final Set<String> neverAsked;
    private final boolean isTrial;

    CacheReport(SessionFactoryCache cache) {
        isTrial = cache.settings().verify().isTrial();
        List<RoleUse> uses = new ArrayList<>();
        for (BaseRegion region : cache.regions()) {
            for (RoleUse use : region.roleUses()) {
                uses.add(use);
                if (isTrial) {
                    unverified.put(keyOf(use), region.counters().of(use.role()).unverifiedHits(use));
                }
            }
        }
        roles = uses.stream().sorted(RoleUses.BY_LOSS).toList();
        neverAsked = cache.neverAskedRoles();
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

    /** Returns all roles and query regions in the order of their loss: by wrong hits, then those with a remedy, then by misses. */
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

    /**
     * Returns the hits of a role that a trial could not compare with the database, by reason. {@code docs/verify.md} lists the reasons, and
     * later releases may add others. Is empty unless {@code verify} is 100%.
     */
    public Map<String, Long> unverifiedHits(RoleUse role) {
        return unverified.getOrDefault(keyOf(role), Map.of());
    }

    /**
     * Fails a test suite that has shown nothing about the cache, or has met a wrong hit.
     *
     * @throws IllegalStateException with this report, if no hit was compared with the database, or any was wrong
     */
    public void requireVerified() {
        if (wrongHits() > 0) {
            throw new IllegalStateException("Cache hits differed from the database (see docs/verify.md)\n" + this);
        }
        if (verifiedHits() == 0) {
            String remedy = isTrial
                    ? "Commit the test's data, and then read it twice, in transactions that do not write"
                    : "Set " + RegionSettings.PREFIX + "verify=100%";
            throw new IllegalStateException(
                    "No cache hit was compared with the database. " + remedy + " (see docs/verify.md)\n" + this);
        }
    }

    boolean isTrial() {
        return isTrial;
    }

    boolean isNeverAsked(RoleUse role) {
        return neverAsked.contains(role.role());
    }

    private static List<String> keyOf(RoleUse role) {
        return List.of(role.cacheName(), role.role());
    }

    /** Returns a few lines for each role that was used, and one for the others. The format may change. */
    @Override
    public String toString() {
        return ReportText.of(this);
    }
}
