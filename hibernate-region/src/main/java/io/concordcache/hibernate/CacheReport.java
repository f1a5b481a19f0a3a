package io.concordcache.hibernate;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.store.RoleUse;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

/**
 * The hits, misses by reason, and verified and wrong hits of one session factory since its start or the last {@link #reset}; see {@code docs/hibernate.md}.
 * Immutable.
 *
 * <p>With {@code hibernate.cache.concord.verify} set, Concord compares cache hits with the database. This call at the
 * end of a test suite throws if any hit was wrong, or if no hit of the entity {@code Country} was compared:
 *
 * <pre>{@code
 * CacheReport.of(entityManagerFactory).requireVerified(Country.class.getName());
 * }</pre>
 */
public final class CacheReport {
    private final UsageSnapshot usage;

    /** Includes those before a reset. */
    private final long allWrongHits;

    private CacheReport(UsageSnapshot sinceStart, @Nullable UsageSnapshot atReset) {
        usage = sinceStart.since(atReset);
        allWrongHits = sinceStart.total(RoleUse::wrongHits);
    }

    /**
     * Returns the current counts of an entity manager factory or session factory. Sends no request to the store.
     *
     * @param factory not null; may be a container's proxy
     * @throws IllegalStateException if it is closed, or Concord is not its second-level cache
     */
    public static CacheReport of(EntityManagerFactory factory) {
        SessionFactoryCache cache = cacheOf(factory);
        UsageSnapshot atReset = cache.usageAtReset();
        return new CacheReport(cache.usage(), atReset);
    }

    /**
     * Lets later reports of this factory count from zero. Meters, Hibernate's statistics and the cached data are not affected.
     *
     * @param factory not null; may be a container's proxy
     * @throws IllegalStateException if it is closed, or Concord is not its second-level cache
     */
    public static void reset(EntityManagerFactory factory) {
        cacheOf(factory).resetUsage();
    }

    private static SessionFactoryCache cacheOf(EntityManagerFactory factory) {
        if (!factory.isOpen()) {
            throw new IllegalStateException("the session factory is closed");
        }
        SessionFactoryImplementor sessions = factory.unwrap(SessionFactoryImplementor.class);
        ConcordRegionFactory regions = ConcordRegionFactory.of(sessions);
        if (regions == null) {
            throw new IllegalStateException("Concord is not the second-level cache of this session factory");
        }
        return regions.cacheOf(sessions);
    }

    /** Returns all roles and query regions in the order of their loss: by wrong hits, then those with a remedy, then by misses. */
    public List<RoleUse> roles() {
        return usage.roles();
    }

    /** Returns up to 512 of the most frequent selects, whether or not they are cached, in the order of their misses. */
    public List<QueryUse> queries() {
        return usage.queries();
    }

    /** Returns the counts for a {@link RoleUse#role}, or nothing if it is not cached. */
    public Optional<RoleUse> role(String name) {
        return roles().stream().filter(each -> each.role().equals(name)).findFirst();
    }

    /** Returns the number of hits of all roles that were compared with the database. */
    public long verifiedHits() {
        return usage.total(RoleUse::verifiedHits);
    }

    /** Returns the number of hits of all roles that differed from the database. */
    public long wrongHits() {
        return usage.total(RoleUse::wrongHits);
    }

    /** Returns how often this JVM has cleared a role, by cause. */
    public Map<String, Long> clears(RoleUse role) {
        return usage.clears(role);
    }

    /**
     * Returns the hits of a role that a trial could not compare with the database, by reason. {@code docs/verify.md} lists the reasons, and
     * later releases may add others. Is empty unless {@code verify} is 100%.
     */
    public Map<String, Long> unverifiedHits(RoleUse role) {
        return usage.unverifiedHits(role);
    }

    /**
     * Fails a test suite that has shown nothing about the cache, or has met a wrong hit.
     *
     * @param roles the {@linkplain RoleUse#role names} of roles that must each have a verified hit; not null
     * @throws IllegalStateException with this report, if a hit was wrong, even before a reset, or none was compared with the database
     */
    public void requireVerified(String... roles) {
        if (allWrongHits > 0) {
            throw failure("Cache hits differed from the database");
        }
        String remedy = usage.isTrial()
                ? "Commit the test's data, and then read it twice, in transactions that do not write"
                : "Set " + RegionSettings.PREFIX + "verify=100%";
        for (String name : roles) {
            if (role(name)
                            .orElseThrow(() -> failure(name + " is not among the cached roles"))
                            .verifiedHits()
                    == 0) {
                throw failure("No hit of " + name + " was compared with the database. " + remedy);
            }
        }
        if (verifiedHits() == 0) {
            throw failure("No cache hit was compared with the database. " + remedy);
        }
    }

    private IllegalStateException failure(String message) {
        return new IllegalStateException(message + " (see docs/verify.md)\n" + this);
    }

    /** Returns a few lines for each role that was used, one for the others, and a few for each of the queries with the most misses. The format may change. */
    @Override
    public String toString() {
        return ReportText.of(usage);
    }
}
