package io.concordcache.hibernate;

import io.concordcache.hibernate.change.ChangePoller;
import io.concordcache.hibernate.config.RegionSettings;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/**
 * The invalidation of changes by plain SQL in one session factory, which {@code hibernate.cache.concord.sql-changes} enables; see
 * {@code docs/sql-changes.md}. Thread-safe.
 */
public final class SqlChanges {
    private final EntityManagerFactory factory;
    private final ChangePoller poller;

    private SqlChanges(EntityManagerFactory factory, ChangePoller poller) {
        this.factory = factory;
        this.poller = poller;
    }

    /**
     * Returns the instance for an open entity manager factory or session factory. Does not block.
     *
     * @param factory not null; may be a container's proxy
     * @throws IllegalStateException if Concord is not its second-level cache, or the setting is off
     */
    public static SqlChanges of(EntityManagerFactory factory) {
        SessionFactoryImplementor sessions = factory.unwrap(SessionFactoryImplementor.class);
        ConcordRegionFactory regions = ConcordRegionFactory.of(sessions);
        ChangePoller poller = regions == null ? null : regions.cacheOf(sessions).changePoller();
        if (poller == null) {
            throw new IllegalStateException(
                    "this session factory does not watch changes by plain SQL; make Concord its second-level cache, and set "
                            + RegionSettings.SQL_CHANGES_NAME);
        }
        return new SqlChanges(factory, poller);
    }

    /**
     * Blocks until all changes that were committed before this call are visible in every application that watches their tables. Call it after the
     * commit. It usually takes one poll. While a node, the store or a trigger has a fault, it takes the largest {@code max-staleness} of those
     * applications, and never longer.
     *
     * @throws IllegalStateException if the factory is closed
     * @throws org.hibernate.cache.CacheException if the thread is interrupted
     */
    public void awaitVisible() {
        if (!factory.isOpen()) {
            throw new IllegalStateException("the session factory is closed");
        }
        poller.awaitVisible();
    }

    /** Returns the SQL script that installs or updates the triggers, their tables and functions. It can be run repeatedly, and commits after each table. Does not block. */
    public String installScript() {
        return poller.installScript();
    }

    /** Returns the SQL script that removes them, for all applications on the schema. Does not block. */
    public String removalScript() {
        return poller.removalScript();
    }
}
