package io.concordcache.benchmarks.local;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.cache2k.Cache2kBuilder;
import org.cache2k.jcache.ExtendedMutableConfiguration;
import org.cache2k.jcache.JCacheConfig;
import org.jspecify.annotations.Nullable;

/** A single-JVM JCache provider. */
public abstract class LocalSubject implements Subject {
    private static final String CACHE2K = "org.cache2k.jcache.provider.JCacheProvider";

    private final String provider;
    private final boolean byValue;
    private @Nullable CacheManager manager;

    LocalSubject(String provider, boolean byValue) {
        this.provider = provider;
        this.byValue = byValue;
    }

    /** Caffeine with store-by-value. */
    public static final class Caffeine extends LocalSubject {
        public Caffeine() {
            super("com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider", true);
        }
    }

    /** Caffeine with store-by-reference. */
    public static final class CaffeineByReference extends LocalSubject {
        public CaffeineByReference() {
            super("com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider", false);
        }
    }

    /** Ehcache with store-by-value. */
    public static final class Ehcache extends LocalSubject {
        public Ehcache() {
            super("org.ehcache.jsr107.EhcacheCachingProvider", true);
        }
    }

    /** Ehcache with store-by-reference, which is the default of a heap tier outside of JCache. */
    public static final class EhcacheByReference extends LocalSubject {
        public EhcacheByReference() {
            super("org.ehcache.jsr107.EhcacheCachingProvider", false);
        }
    }

    /** cache2k with store-by-value. */
    public static final class Cache2k extends LocalSubject {
        public Cache2k() {
            super(CACHE2K, true);
        }
    }

    /** cache2k with store-by-reference. */
    public static final class Cache2kByReference extends LocalSubject {
        public Cache2kByReference() {
            super(CACHE2K, false);
        }
    }

    @Override
    public void start(NodeAssignment seat) {
        manager = Caching.getCachingProvider(provider).getCacheManager();
    }

    @Override
    public CacheAdapter open(ValueType type) {
        if (manager == null) {
            throw new IllegalStateException("not started");
        }
        // cache2k does not accept array types
        Class<?> declared = type.javaType().isArray() ? Object.class : type.javaType();
        return new JCacheAdapter(manager.createCache(type.name(), unbounded(declared)));
    }

    /** Declares the types, so that a provider need not copy immutable keys and values. */
    private <V> MutableConfiguration<String, V> unbounded(Class<V> type) {
        MutableConfiguration<String, V> configuration =
                provider.equals(CACHE2K) ? unboundedCache2k(type) : new MutableConfiguration<>();
        return configuration.setTypes(String.class, type).setStoreByValue(byValue);
    }

    /** Lifts cache2k's default bound on the number of entries. */
    private <V> MutableConfiguration<String, V> unboundedCache2k(Class<V> type) {
        ExtendedMutableConfiguration<String, V> configuration = new ExtendedMutableConfiguration<>();
        configuration.setCache2kConfiguration(Cache2kBuilder.of(String.class, type)
                .entryCapacity(Long.MAX_VALUE)
                .with(JCacheConfig.class, standard -> standard.copyAlwaysIfRequested(byValue))
                .config());
        return configuration;
    }
}
