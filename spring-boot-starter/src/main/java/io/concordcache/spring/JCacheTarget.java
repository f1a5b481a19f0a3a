package io.concordcache.spring;

import io.concordcache.hibernate.compat.reflect.BootInternals;
import io.concordcache.hibernate.config.ApplicationProperties.JCacheFactory;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.SettingsLoader;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/**
 * The Concord cache manager that {@code hibernate-jcache} would use. All components are null for the provider's default manager.
 *
 * @param manager the manager that the application has passed
 * @param uri the configuration that the application has named instead
 * @param settings those of either
 */
record JCacheTarget(
        @Nullable ConcordCacheManager manager,
        @Nullable URI uri,
        @Nullable ConcordSettings settings) {
    private static final String PREFIX = "hibernate.javax.cache.";
    private static final Set<String> SELECTING_METHODS = Set.of("resolveCacheManager", "getCachingProvider");

    /** Returns null if it would use another provider, or fail because of an invalid configuration. */
    static @Nullable JCacheTarget of(Map<String, Object> properties, JCacheFactory factory) {
        if (factory.hasOtherProviders() && selectsByCode(factory.type())) {
            return null;
        }
        Object given = properties.get(PREFIX + "cache_manager");
        if (given != null) {
            ConcordCacheManager manager = unwrap(given);
            return manager == null ? null : new JCacheTarget(manager, null, manager.settings());
        }
        Object provider =
                properties.getOrDefault(PREFIX + "provider", System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER));
        boolean isConcord = provider == null
                ? !factory.hasOtherProviders()
                : ConcordCachingProvider.class.getName().equals(provider);
        if (!isConcord) {
            return null;
        }
        Object location = properties.get(PREFIX + "uri");
        return location == null ? new JCacheTarget(null, null, null) : at(location.toString(), factory);
    }

    private static boolean selectsByCode(Class<?> factory) {
        return Stream.<Class<?>>iterate(
                        factory, type -> !type.getName().equals(BootInternals.JCACHE), Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(method -> SELECTING_METHODS.contains(method.getName()));
    }

    private static @Nullable JCacheTarget at(String location, JCacheFactory factory) {
        try {
            URL resource = factory.resources().apply(location).orElse(null);
            URI uri = resource == null ? new URI(location) : resource.toURI();
            return new JCacheTarget(
                    null,
                    uri,
                    SettingsLoader.ofThisProcess()
                            .withMicroProfileConfig(factory.loader())
                            .load(uri, factory.loader(), null));
        } catch (URISyntaxException | ConfigurationException e) {
            return null;
        }
    }

    /** Returns null for anything but a manager of Concord, or a wrapper of one. */
    static @Nullable ConcordCacheManager unwrap(@Nullable Object candidate) {
        return candidate instanceof CacheManager manager
                        && manager.getCachingProvider() instanceof ConcordCachingProvider
                ? manager.unwrap(ConcordCacheManager.class)
                : null;
    }
}
