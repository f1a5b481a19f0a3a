package io.concordcache.hibernate;

import io.concordcache.hibernate.compat.reflect.BootInternals;
import io.concordcache.hibernate.config.ApplicationProperties;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.config.RegionSettings;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.registry.selector.spi.StrategySelector;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.spi.ServiceContributor;
import org.jspecify.annotations.Nullable;

/**
 * Selects Concord if the application requests it, and otherwise keeps its existing second-level cache in use when Concord is added to its class path. Hibernate picks a
 * region factory automatically, and {@code hibernate-jcache} a JCache provider, only if there is exactly one. This
 * class therefore restores the choice that would be made without Concord. Loaded by {@code ServiceLoader}.
 */
public final class RegionFactorySelector implements ServiceContributor {
    private static final String FACTORY = "hibernate.cache.region.factory_class";
    static final String SECOND_LEVEL_CACHE = "hibernate.cache.use_second_level_cache";
    static final String QUERY_CACHE = "hibernate.cache.use_query_cache";
    private static final String NO_CACHE = BootInternals.NO_CACHE;
    private static final String JCACHE_PROVIDER = "hibernate.javax.cache.provider";
    private static final String JCACHE_MANAGER = "hibernate.javax.cache.cache_manager";

    /** The name of the service, and of the system property that overrides it. */
    private static final String CACHING_PROVIDER = "javax.cache.spi.CachingProvider";

    /**
     * A marker resource in libraries, such as the Spring Boot starter, that add this module to applications that may
     * not want it.
     */
    private static final String OPT_IN = "META-INF/concord/hibernate-opt-in";

    /** Called by {@code ServiceLoader}. */
    public RegionFactorySelector() {}

    @Override
    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    public void contribute(StandardServiceRegistryBuilder builder) {
        Map<String, Object> settings = builder.getSettings();
        MicroProfileSettings config = MicroProfileSettings.of(settings);
        config.defaults().forEach(settings::putIfAbsent);
        if (QuarkusBootstrap.isQuarkus(builder)) {
            boolean isRequested = config.isRequired() || RegionSettings.isAutomatic(settings);
            if ((isRequested || namesStore(settings) || namesConcord(settings)) && !disablesCache(settings)) {
                QuarkusBootstrap.install(builder);
            }
            return;
        }
        if (config.isRequired()) {
            settings.putIfAbsent(FACTORY, ConcordRegionFactory.class.getName());
        }
        ServiceRegistry services = builder.getBootstrapServiceRegistry();
        StrategySelector strategies = services.requireService(StrategySelector.class);
        // Another builder on the same bootstrap registry may have unregistered the names.
        ConcordStrategies.NAMES.forEach(
                name -> strategies.registerStrategyImplementor(RegionFactory.class, name, ConcordRegionFactory.class));
        applications(services).forEach(application -> application.addDefaults(settings));
        if (RegionSettings.isAutomatic(settings) && !disablesCache(settings)) {
            settings.putIfAbsent(FACTORY, ConcordRegionFactory.class.getName());
        }
        if (lacksStore(settings, services)) {
            applications(services).forEach(application -> application.addTo(settings));
        }
        Object factory = settings.get(FACTORY);
        if (factory == null) {
            factory = select(settings, services);
            if (ConcordRegionFactory.class.getName().equals(factory)
                    || (NO_CACHE.equals(factory) && requestsCache(settings))) {
                builder.applySetting(FACTORY, factory);
            } else if (factory != null) {
                // Naming the other factory would override the choice of a custom RegionFactoryInitiator.
                strategies.unRegisterStrategyImplementor(RegionFactory.class, ConcordRegionFactory.class);
            }
        }
        if (factory != null && isJCache(factory.toString()) && !namesJCacheProvider(settings)) {
            List<String> providers = otherJCacheProviders(services);
            if (providers.size() == 1) {
                builder.applySetting(JCACHE_PROVIDER, providers.get(0));
            }
        }
        if (factory == null
                && requestsCache(settings)
                && otherFactories(services).equals(List.of(BootInternals.JCACHE))) {
            factory = BootInternals.JCACHE; // Hibernate's choice without this module
        }
        if (factory != null && (!disablesCache(settings) || requestsCache(settings))) {
            offerToReplaceJCache(factory, settings, services);
            if (namesConcord(settings)) {
                applications(services).forEach(application -> application.complete(settings));
                if (RegionSettings.isAutomatic(settings) && !disablesCache(settings)) {
                    settings.putIfAbsent(QUERY_CACHE, "true");
                }
            }
        }
    }

    static Collection<ApplicationProperties> applications(ServiceRegistry services) {
        return services.requireService(ClassLoaderService.class).loadJavaServices(ApplicationProperties.class);
    }

    private static void offerToReplaceJCache(Object factory, Map<String, Object> settings, ServiceRegistry services) {
        Class<?> type = BootInternals.jcacheFactory(factory, services);
        if (type == null) {
            return;
        }
        ClassLoaderService classes = services.requireService(ClassLoaderService.class);
        for (ApplicationProperties application : applications(services)) {
            application.replaceJCache(
                    settings,
                    new ApplicationProperties.JCacheFactory(
                            type,
                            !otherJCacheProviders(services).isEmpty(),
                            classes.workWithClassLoader(loader -> loader),
                            name -> Optional.ofNullable(classes.locateResource(name))));
        }
    }

    /** Returns the class names of the registered region factories besides Concord's. */
    private static List<String> otherFactories(ServiceRegistry services) {
        return services
                .requireService(StrategySelector.class)
                .getRegisteredStrategyImplementors(RegionFactory.class)
                .stream()
                .map(Class::getName)
                .filter(name -> !name.equals(ConcordRegionFactory.class.getName()))
                .distinct()
                .toList();
    }

    /** Returns whether the session factory names no store, has no other cache, and has not disabled caching. */
    private static boolean lacksStore(Map<String, Object> settings, ServiceRegistry services) {
        if (namesStore(settings)) {
            return false;
        }
        if (settings.get(FACTORY) != null) {
            return namesConcord(settings) && (!disablesCache(settings) || requestsCache(settings));
        }
        if (disablesCache(settings)) {
            return false;
        }
        String selected = select(settings, services);
        return selected == null || selected.equals(NO_CACHE);
    }

    private static boolean disablesCache(Map<String, Object> settings) {
        return "false".equalsIgnoreCase(String.valueOf(settings.get(SECOND_LEVEL_CACHE)));
    }

    static boolean namesConcord(Map<String, Object> settings) {
        Object named = settings.get(FACTORY);
        return named instanceof ConcordRegionFactory
                || ConcordRegionFactory.class.equals(named)
                || ConcordStrategies.NAMES.contains(String.valueOf(named));
    }

    static boolean namesStore(Map<String, Object> settings) {
        return settings.get(RegionSettings.PREFIX + "uri") != null
                || settings.get(RegionSettings.PREFIX + "store") != null;
    }

    /** Hibernate then refuses to start without a factory. */
    private static boolean requestsCache(Map<String, Object> settings) {
        return Stream.of(SECOND_LEVEL_CACHE, QUERY_CACHE)
                .anyMatch(key -> Boolean.parseBoolean(String.valueOf(settings.get(key))));
    }

    /** Returns the class name of the factory, or null to leave the choice to Hibernate. */
    private static @Nullable String select(Map<String, Object> settings, ServiceRegistry services) {
        if (namesStore(settings)) {
            return ConcordRegionFactory.class.getName();
        }
        List<String> others = otherFactories(services);
        if (others.isEmpty()) {
            boolean isOptIn = services.requireService(ClassLoaderService.class).locateResource(OPT_IN) != null;
            return isOptIn ? NO_CACHE : null;
        }
        if (others.size() > 1) {
            return null;
        }
        String other = others.get(0);
        // If Concord's were the only provider, hibernate-jcache would open a store that the application did not
        // request.
        boolean lacksProvider = isJCache(other)
                && !namesJCacheProvider(settings)
                && otherJCacheProviders(services).isEmpty();
        return lacksProvider ? null : other;
    }

    /** Returns whether a short name or class name denotes the JCache region factory. */
    private static boolean isJCache(String factory) {
        return factory.toLowerCase(Locale.ROOT).contains("jcache");
    }

    private static boolean namesJCacheProvider(Map<String, Object> settings) {
        return settings.get(JCACHE_PROVIDER) != null
                || settings.get(JCACHE_MANAGER) != null
                || System.getProperty(CACHING_PROVIDER) != null;
    }

    /** Returns the class names of the other providers. */
    private static List<String> otherJCacheProviders(ServiceRegistry services) {
        return BootInternals.providersOf(CACHING_PROVIDER, services).stream()
                .filter(name -> !name.startsWith("io.concordcache."))
                .toList();
    }
}
