package io.concordcache.hibernate;

import io.concordcache.hibernate.config.ApplicationProperties;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.RegionContext;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.service.ServiceRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the line that a configuration lacks in order to cache anything, in the notation of the application's framework. */
final class SetupAdvice {
    private static final Logger LOG = LoggerFactory.getLogger(SetupAdvice.class);

    private SetupAdvice() {}

    /** With the query cache, hints may still ask for something, so the message is then no warning. */
    static void checkRoles(RegionContext cache) {
        if (!cache.mapping().cachedRoles().isEmpty()
                || cache.settings().automatic()
                || cache.settings().invalidateOnly()) {
            return;
        }
        ServiceRegistry services = cache.sessionFactory().getServiceRegistry();
        boolean hasFramework = isSpring(services)
                || MicroProfileSettings.of(services.requireService(ConfigurationService.class)
                                .getSettings())
                        .isRequired();
        boolean cachesQueries =
                cache.sessionFactory().getSessionFactoryOptions().isQueryCacheEnabled();
        log(
                !cachesQueries,
                "The second-level cache is on, but caches " + (cachesQueries ? "only queries with a hint" : "nothing")
                        + ", because no entity or collection is marked as cacheable."
                        + " To cache entities, collections and queries without annotations, add: "
                        + (hasFramework ? "concord.hibernate." : RegionSettings.PREFIX) + "automatic=true");
    }

    /** Not a warning if the application has turned the query cache off itself, as a profile for tests may. */
    static void onIgnoredHint(ServiceRegistry services) {
        boolean isExplicit = services.requireService(ConfigurationService.class)
                .getSettings()
                .containsKey(CacheSettings.USE_QUERY_CACHE);
        log(
                !isExplicit,
                "A query is marked as cacheable, but reads the database, because the query cache is off. To turn it on, add: "
                        + (isSpring(services) ? "spring.jpa.properties." : "") + CacheSettings.USE_QUERY_CACHE
                        + "=true");
    }

    private static void log(boolean isWarning, String message) {
        if (isWarning) {
            LOG.warn(message);
        } else {
            LOG.info(message);
        }
    }

    private static boolean isSpring(ServiceRegistry services) {
        return !services.requireService(ClassLoaderService.class)
                .loadJavaServices(ApplicationProperties.class)
                .isEmpty();
    }
}
