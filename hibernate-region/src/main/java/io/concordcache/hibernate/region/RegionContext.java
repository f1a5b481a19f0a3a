package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.RewrittenTables;
import io.concordcache.hibernate.mapping.AutomaticMapping;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.transaction.UncommittedChanges;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** The services that a session factory's cache provides to its regions. */
public interface RegionContext {
    RegionFactory regionFactory();

    /** Returns the region's name with {@code hibernate.cache.region_prefix}. */
    String qualify(String regionName);

    RegionSettings settings();

    /** Returns the connection to the store, waiting until it is open. Throws {@link IllegalStateException} once the region factory has stopped. */
    StoreConnection store();

    KeyCodec keys();

    ValueCodec values();

    SessionFactoryImplementor sessionFactory();

    CacheMapping mapping();

    AutomaticMapping automatic();

    /** Returns the keys of a cached role. */
    RoleHandle handleOf(Role role);

    DatabaseProbe database();

    FreshnessGate freshness();

    UncommittedChanges uncommitted();

    WriterGate writers();

    /** Returns null unless hits are verified. */
    @Nullable
    HitSampler sampler();

    /** Returns null if no other program writes. */
    @Nullable
    WriteBackGuard writeBackGuard();

    Suspensions suspensions();

    MissReporter misses();

    RewrittenTables rewrites();

    /** Returns whether all hits are verified. */
    default boolean isTrial() {
        return settings().verify().isTrial();
    }

    /** Logs a message once for the session factory. Its text must not depend on data. */
    void warnOnce(String message);

    /** The same for a limitation of a role, unless only automatic caching has asked for that role. */
    default void warnOnce(Role role, String message) {
        if (!automatic().roles().contains(role)) {
            warnOnce(message);
        }
    }

    /** Is called for each cacheable query while the query cache is off. */
    void onIgnoredHint();

    /** Precedes a read. Notices a tenant that the application has selected on the session's connection. */
    default void checkTenant(SharedSessionContractImplementor session) {
        if (TransactionSync.of(session).connection().takeNewSettings()) {
            database().visibility().sample(session);
        }
    }
}
