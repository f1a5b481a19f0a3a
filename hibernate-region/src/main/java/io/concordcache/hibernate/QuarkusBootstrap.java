package io.concordcache.hibernate;

import io.concordcache.hibernate.compat.reflect.BootInternals;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.hibernate.quarkus.QuarkusApplication;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.hibernate.service.spi.SessionFactoryServiceRegistryFactory;

/**
 * Installs the region factory under Quarkus, which ignores {@code hibernate.cache.region.factory_class}. Quarkus builds the service registry during static
 * initialization, and again at run time. Of a contributor's changes only the provided services survive, and Hibernate injects nothing into those.
 * This class is therefore provided too: it is the first service that a session factory calls.
 */
final class QuarkusBootstrap implements SessionFactoryServiceRegistryFactory {
    private static final long serialVersionUID = 1;

    /** The Hibernate properties that Quarkus derives from {@code quarkus.hibernate-orm.cache.*}. */
    private static final Pattern REGION_PROPERTY =
            Pattern.compile("hibernate\\.cache\\.(.+)\\.(memory\\.object-count|expiration\\.max-idle)");

    private final ConcordRegionFactory regions = new ConcordRegionFactory(QuarkusBootstrap::runTimeProperties);

    private QuarkusBootstrap() {}

    static boolean isQuarkus(StandardServiceRegistryBuilder builder) {
        return builder.getClass().getName().startsWith("io.quarkus.");
    }

    static void install(StandardServiceRegistryBuilder builder) {
        QuarkusBootstrap bootstrap = new QuarkusBootstrap();
        builder.addService(RegionFactory.class, bootstrap.regions);
        builder.addService(SessionFactoryServiceRegistryFactory.class, bootstrap);
    }

    @Override
    public SessionFactoryServiceRegistry buildServiceRegistry(
            SessionFactoryImplementor factory, SessionFactoryOptions options) {
        ServiceRegistryImplementor registry = (ServiceRegistryImplementor) options.getServiceRegistry();
        if (factory.getClass().getName().startsWith("org.hibernate.reactive.")) {
            throw MicroProfileSettings.of(
                            registry.requireService(ConfigurationService.class).getSettings())
                    .notActive("is reactive, and the cache would block its event loops", "Use Hibernate ORM");
        }
        // Quarkus enables them by default, but instances cannot be shared between nodes.
        BootInternals.disableReferenceEntries(options);
        Map<String, Object> given =
                registry.requireService(ConfigurationService.class).getSettings();
        if (!given.containsKey(RegionFactorySelector.QUERY_CACHE) // as with persistence.xml
                && RegionSettings.isAutomatic(runTimeProperties(given))) {
            BootInternals.enableQueryCache(options);
        }
        regions.injectServices(registry);
        return BootInternals.standardRegistryFactory(registry).buildServiceRegistry(factory, options);
    }

    private static Map<String, Object> runTimeProperties(Map<String, Object> given) {
        Map<String, Object> properties = new HashMap<>(given);
        properties.remove(ConcordRegionFactory.REFERENCE_ENTRIES);
        properties.put(JdbcObserver.PROPERTY, List.of(QuarkusApplication.observer()));
        MicroProfileSettings.of(given).defaults().forEach(properties::putIfAbsent);
        given.forEach((key, value) -> {
            Matcher matcher = REGION_PROPERTY.matcher(key);
            if (matcher.matches()) {
                // Quarkus documents "Entity#collection" for the region that Hibernate calls "Entity.collection".
                String region = RegionSettings.PREFIX + matcher.group(1).replace('#', '.');
                if (matcher.group(2).startsWith("memory")) {
                    properties.putIfAbsent(region + ".max-entries", value);
                } else {
                    // A TTL expires no later than an idle timeout, and a hit stays local.
                    properties.putIfAbsent(region + ".time-to-live", value + "s");
                }
            }
        });
        return properties;
    }
}
