package io.concordcache.benchmarks.jmh;

import com.github.benmanes.caffeine.jcache.configuration.CaffeineConfiguration;
import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import io.concordcache.benchmarks.SystemUnderTest;
import io.concordcache.jcache.ConcordCachingProvider;
import java.util.Locale;
import java.util.OptionalLong;
import javax.cache.Cache;
import javax.cache.Caching;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;
import org.cache2k.Cache2kBuilder;
import org.cache2k.jcache.ExtendedMutableConfiguration;
import org.cache2k.jcache.provider.JCacheProvider;
import org.ehcache.config.builders.CacheConfigurationBuilder;
import org.ehcache.config.builders.ResourcePoolsBuilder;
import org.ehcache.jsr107.Eh107Configuration;
import org.ehcache.jsr107.EhcacheCachingProvider;

/** Creates a cache of Concord with default settings, or a peer's with the same bound, through that peer's own configuration type. */
public final class BoundedCaches {
    /** The default of Concord's {@code max-entries}. */
    static final long MAX_ENTRIES = 10_000;

    private BoundedCaches() {}

    /** Describes how a peer is configured. */
    public static String describe(SystemUnderTest peer) {
        String api = peer == SystemUnderTest.CAFFEINE_NATIVE ? "its own API" : "JCache";
        return String.format(Locale.ROOT, "%s, by reference, at most %,d entries; full for `get`", api, MAX_ENTRIES);
    }

    /** Creates a cache in the provider's default manager, which the caller closes. */
    static <K, V> Cache<K, V> create(SystemUnderTest system, String name, Class<K> keys, Class<V> values) {
        return switch (system) {
            case CONCORD ->
                create(ConcordCachingProvider.class, name, new MutableConfiguration<K, V>().setTypes(keys, values));
            case CAFFEINE_REFERENCE -> create(CaffeineCachingProvider.class, name, caffeine(keys, values));
            case EHCACHE_REFERENCE -> create(EhcacheCachingProvider.class, name, ehcache(keys, values));
            case CACHE2K_REFERENCE -> create(JCacheProvider.class, name, cache2k(keys, values));
            default ->
                throw new IllegalArgumentException("no bounded JCache is defined for " + system.name()
                        + "; choose CONCORD, CAFFEINE_REFERENCE, EHCACHE_REFERENCE or CACHE2K_REFERENCE");
        };
    }

    private static <K, V> Cache<K, V> create(
            Class<? extends CachingProvider> provider, String name, Configuration<K, V> configuration) {
        return Caching.getCachingProvider(provider.getName()).getCacheManager().createCache(name, configuration);
    }

    private static <K, V> Configuration<K, V> caffeine(Class<K> keys, Class<V> values) {
        return new CaffeineConfiguration<K, V>()
                .setTypes(keys, values)
                .setStoreByValue(false)
                .setMaximumSize(OptionalLong.of(MAX_ENTRIES));
    }

    private static <K, V> Configuration<K, V> ehcache(Class<K> keys, Class<V> values) {
        return Eh107Configuration.fromEhcacheCacheConfiguration(CacheConfigurationBuilder.newCacheConfigurationBuilder(
                keys, values, ResourcePoolsBuilder.heap(MAX_ENTRIES)));
    }

    private static <K, V> Configuration<K, V> cache2k(Class<K> keys, Class<V> values) {
        return ExtendedMutableConfiguration.of(Cache2kBuilder.of(keys, values).entryCapacity(MAX_ENTRIES))
                .setStoreByValue(false);
    }
}
