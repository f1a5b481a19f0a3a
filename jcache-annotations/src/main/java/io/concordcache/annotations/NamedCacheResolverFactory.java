package io.concordcache.annotations;

import io.concordcache.annotations.AnnotationSettings.CreateCaches;
import io.concordcache.annotations.reflect.MethodNames;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheInvocationContext;
import javax.cache.annotation.CacheMethodDetails;
import javax.cache.annotation.CacheResolver;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default resolver factory. Looks caches up by name in one manager, and creates them if the settings allow it.
 * Thread-safe.
 */
final class NamedCacheResolverFactory implements CacheResolverFactory {
    private static final Logger LOG = LoggerFactory.getLogger(NamedCacheResolverFactory.class);

    private final Supplier<CacheManager> manager;
    private final CreateCaches create;

    NamedCacheResolverFactory(Supplier<CacheManager> manager, CreateCaches create) {
        this.manager = manager;
        this.create = create;
    }

    @Override
    public CacheResolver getCacheResolver(CacheMethodDetails<? extends Annotation> details) {
        CacheMethod<?> method = details instanceof CacheMethod<?> known
                ? known
                : CacheMethod.of(details.getMethod(), details.getMethod().getDeclaringClass());
        boolean generated = method != null && method.hasGeneratedName();
        // Methods that share an explicit cache name may cache results of different types.
        MethodConfiguration configuration = generated && method != null
                ? new MethodConfiguration(method.valueType(), method.genericValueType())
                : new MethodConfiguration(Object.class, Object.class);
        return new Resolver(details.getMethod(), details.getCacheName(), generated, configuration);
    }

    @Override
    public CacheResolver getExceptionCacheResolver(CacheMethodDetails<CacheResult> details) {
        return new Resolver(
                details.getMethod(),
                details.getCacheAnnotation().exceptionCacheName(),
                false,
                new MethodConfiguration(Throwable.class, Throwable.class));
    }

    /** Resolves one cache at the first call, and again after it has been closed. */
    private final class Resolver implements CacheResolver {
        private final Method method;
        private final String name;
        private final boolean generated;
        private final MethodConfiguration configuration;
        private volatile @Nullable Cache<?, ?> found;

        Resolver(Method method, String name, boolean generated, MethodConfiguration configuration) {
            this.method = method;
            this.name = name;
            this.generated = generated;
            this.configuration = configuration;
        }

        @Override
        @SuppressWarnings("unchecked") // the caller chooses the types
        public <K, V> Cache<K, V> resolveCache(CacheInvocationContext<? extends Annotation> context) {
            Cache<?, ?> cache = found;
            if (cache == null || cache.isClosed()) {
                cache = find();
                found = cache;
            }
            return (Cache<K, V>) cache;
        }

        private Cache<?, ?> find() {
            CacheManager caches = manager.get();
            Cache<?, ?> cache = caches.getCache(name);
            if (cache != null) {
                return cache;
            }
            if (create == CreateCaches.ALL || (generated && create == CreateCaches.GENERATED)) {
                return create(caches);
            }
            throw new CacheException(MethodNames.of(method) + ": there is no cache '" + name + "' in the cache manager "
                    + caches.getURI() + ". Create it there before the first call, use another name, give the method a"
                    + " cacheResolverFactory, or set " + AnnotationSettings.PREFIX + "create-caches="
                    + (generated ? "generated" : "all"));
        }

        private Cache<?, ?> create(CacheManager caches) {
            try {
                Cache<?, ?> created = caches.createCache(name, configuration);
                String message = MethodNames.of(method) + ": there was no cache '" + name + "' in the cache manager "
                        + caches.getURI() + "; created it";
                if (generated) {
                    LOG.debug(message);
                } else {
                    LOG.info(message);
                }
                return created;
            } catch (CacheException e) {
                // Another thread or process may have created it concurrently, with a different configuration.
                Cache<?, ?> meanwhile = caches.getCache(name);
                if (meanwhile != null) {
                    return meanwhile;
                }
                throw e;
            }
        }
    }
}
