package io.concordcache.annotations;

import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheResolver;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** An annotated method together with its key generator, resolvers and meter. Thread-safe. */
final class ResolvedMethod<A extends Annotation> {
    final CacheMethod<A> method;
    final CacheResolver resolver;
    final @Nullable CacheResolver exceptionResolver;
    final MethodMeter meter;
    private final @Nullable CacheKeyGenerator generator;

    /** The cache to which the method's value type was last declared. */
    private volatile @Nullable Cache<?, ?> declaredTo;

    /** Obtains beans from the container, which may call annotated methods in turn. */
    ResolvedMethod(
            CacheMethod<A> method, Components components, CacheResolverFactory namedCaches, MethodMeters meters) {
        this.method = method;
        CacheResolverFactory factory = method.resolverFactory() == CacheResolverFactory.class
                ? namedCaches
                : components.get(method.resolverFactory());
        generator = method.keyGenerator() == CacheKeyGenerator.class ? null : components.get(method.keyGenerator());
        resolver = requireResult(factory.getCacheResolver(method), factory, "getCacheResolver");
        exceptionResolver = method.cachesExceptions()
                ? requireResult(
                        factory.getExceptionCacheResolver(asCacheResultMethod()), factory, "getExceptionCacheResolver")
                : null;
        meter = meters.meterOf(method);
    }

    @SuppressWarnings("unchecked") // only @CacheResult has an exception cache
    private CacheMethod<CacheResult> asCacheResultMethod() {
        return (CacheMethod<CacheResult>) method;
    }

    private <T> T requireResult(@Nullable T answer, Object asked, String operation) {
        if (answer == null) {
            throw new CacheException(
                    method + ": " + operation + " of " + asked.getClass().getName() + " returned null");
        }
        return answer;
    }

    GeneratedCacheKey key(CallContext<A> call) {
        return generator == null
                ? defaultKey(call)
                : requireResult(generator.generateCacheKey(call), generator, "generateCacheKey");
    }

    /** Returns the same key as {@link MethodKeyGenerator}, without allocating the parameter objects. */
    private GeneratedCacheKey defaultKey(CallContext<A> call) {
        StringBuilder text = new StringBuilder();
        int[] positions = method.keyPositions();
        for (int i = 0; i < positions.length; i++) {
            if (i > 0) {
                text.append(',');
            }
            try {
                KeyTextEncoder.append(text, call.argument(positions[i]));
            } catch (KeyTextEncoder.UnstableException e) {
                throw MethodKeyGenerator.invalidKeyParameter(method.toString(), positions[i], e);
            }
        }
        return new MethodKey(text.toString());
    }

    @SuppressWarnings("ReferenceEquality") // identity of the resolver and the cache is intended
    <V> Cache<GeneratedCacheKey, V> cache(CacheResolver resolver, CallContext<A> call) {
        Cache<GeneratedCacheKey, V> resolved = resolver.resolveCache(call);
        Cache<GeneratedCacheKey, V> cache = requireResult(resolved, resolver, "resolveCache");
        if (cache != declaredTo && resolver == this.resolver) {
            if (method.kind() == Kind.RESULT || method.kind() == Kind.PUT) {
                CacheAccess.declareValueType(cache, method.genericValueType());
            }
            declaredTo = cache;
        }
        return cache;
    }

    /** Like {@link #cache}, but returns null if the cache does not exist and the store is too full to create it. */
    <V> @Nullable Cache<GeneratedCacheKey, V> cacheUnlessFull(CacheResolver resolver, CallContext<A> call) {
        try {
            return cache(resolver, call);
        } catch (CacheException e) {
            if (CacheAccess.isStoreFull(e)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Like {@link #cacheUnlessFull}, for updates. Never returns null with a custom resolver, whose cache may have a
     * writer that must not be skipped.
     */
    @Nullable
    Cache<GeneratedCacheKey, Object> cacheToChange(CallContext<A> call) {
        return method.resolverFactory() == CacheResolverFactory.class
                ? cacheUnlessFull(resolver, call)
                : cache(resolver, call);
    }

    /**
     * Substitutes for an update of a cache that could not be created, since another call may have created and filled it
     * in the meantime.
     *
     * @param key null for all entries
     * @param transaction if not null, the invalidation is repeated when it completes
     */
    void invalidateIfCreated(
            CallContext<A> call, @Nullable GeneratedCacheKey key, @Nullable TransactionScope transaction) {
        if (transaction != null) {
            transaction.afterCompletion(method.getCacheName(), () -> invalidateIfCreated(call, key, null));
        }
        Cache<GeneratedCacheKey, Object> cache = cacheUnlessFull(resolver, call);
        if (cache != null) {
            CacheAccess.change(
                    cache,
                    key,
                    key == null ? cache::clear : () -> CacheAccess.of(cache).invalidate(key));
        }
    }

    /** Runs {@code store} and returns its result: whether the value was stored. */
    boolean putValue(Cache<?, ?> cache, BooleanSupplier store, Object value, String what) {
        boolean isStored = withValue(cache, store::getAsBoolean, value, what);
        if (isStored) {
            meter.put();
        }
        return isStored;
    }

    /** Runs a step. If the value causes it to fail, throws an exception that names the method and the value's class. */
    <T> T withValue(Cache<?, ?> cache, Supplier<T> step, Object value, String what) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            meter.error();
            if (!CacheAccess.isOutage(e) && isCausedByValue(e, value)) {
                throw new CacheException(
                        method + ": " + what + ", of class "
                                + value.getClass().getTypeName()
                                + ", cannot be put into the cache '" + cache.getName() + "': " + e.getMessage()
                                + (value instanceof Serializable
                                        ? ""
                                        : ". Make the class implement java.io.Serializable"),
                        e);
            }
            throw e;
        }
    }

    /** Returns whether the failure was caused by the value rather than by the store. */
    private static boolean isCausedByValue(RuntimeException failure, Object value) {
        if (failure instanceof ClassCastException || !(value instanceof Serializable)) {
            return true;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSerializableException) {
                return true;
            }
        }
        return false;
    }
}
