package io.concordcache.annotations.cdi;

import java.util.Set;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;

/** Chooses the JCache provider of an application that produces no {@link CacheManager}, and decides what remains of Payara's own JCache support. */
final class ProviderSelector {
    private static final String CONCORD = "io.concordcache.jcache.ConcordCachingProvider";
    private static final String PAYARA = "fish.payara.cdi.jsr107.";
    private static final Set<String> PAYARA_INTERCEPTORS = Set.of(
            PAYARA + "CacheResultInterceptor",
            PAYARA + "CachePutInterceptor",
            PAYARA + "CacheRemoveInterceptor",
            PAYARA + "CacheRemoveAllInterceptor");

    private ProviderSelector() {}

    /** Returns the provider that the standard system property names; otherwise Concord; otherwise the only one. */
    static CachingProvider provider() {
        ClassLoader loader = applicationLoader();
        String named = System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER);
        if (named != null) {
            return Caching.getCachingProvider(named, loader);
        }
        for (CachingProvider provider : Caching.getCachingProviders(loader)) {
            if (provider.getClass().getName().equals(CONCORD)) {
                return provider;
            }
        }
        return Caching.getCachingProvider(loader);
    }

    /** Payara's interceptors would cache each call a second time, and regardless of transactions. */
    static boolean isReplacedInterceptor(Class<?> type) {
        return PAYARA_INTERCEPTORS.contains(type.getName());
    }

    /** Returns whether the class is Payara's producer, and the application wants the cache manager of another provider. */
    static boolean isReplacedProducer(Class<?> type) {
        if (!type.getName().equals(PAYARA + "JSR107Producer")) {
            return false;
        }
        String named = System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER);
        return named == null
                ? applicationLoader().getResource(CONCORD.replace('.', '/') + ".class") != null
                : !named.startsWith("com.hazelcast.");
    }

    /** The context class loader of an unmanaged thread may not see the application. */
    private static ClassLoader applicationLoader() {
        ClassLoader loader = Caching.getDefaultClassLoader();
        Class<?> own = ProviderSelector.class;
        try {
            return Class.forName(own.getName(), false, loader) == own ? loader : own.getClassLoader();
        } catch (ClassNotFoundException | LinkageError e) {
            return own.getClassLoader();
        }
    }
}
