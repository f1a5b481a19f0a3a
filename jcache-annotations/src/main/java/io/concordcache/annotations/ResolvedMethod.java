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

/** An annotated method with the key generator, resolvers and meter that its annotations name. Thread-safe. */
final class ResolvedMethod<A extends Annotation> {
    final CacheMethod<A> method;
    final CacheResolver resolver;
    final @Nullable CacheResolver exceptionResolver;
    final MethodMeter meter;
    private final @Nullable CacheKeyGenerator generator;

    /** The cache that was last told the method's value type. */
    private volatile @Nullable Cache<?, ?> declaredTo;

    /** Asks the container for beans, which may call annotated methods themselves. */
    ResolvedMethod(
            CacheMethod<A> method, Components components, CacheResolverFactory namedCaches, MethodMeters meters) {
        this.method = method;
        CacheResolverFactory factory = method.resolverFactory() == CacheResolverFactory.class
                ? namedCaches
                : components.get(method.resolverFactory());
        generator = method.keyGenerator() == CacheKeyGenerator.class ? null : components.get(method.keyGenerator());
        resolver = present(factory.getCacheResolver(method), factory, "getCacheResolver");
        exceptionResolver = method.cachesExceptions()
                ? present(factory.getExceptionCacheResolver(ofResult()), factory, "getExceptionCacheResolver")
                : null;
        meter = meters.meterOf(method);
    }

    @SuppressWarnings("unchecked") // only @CacheResult has a cache of exceptions
    private CacheMethod<CacheResult> ofResult() {
        return (CacheMethod<CacheResult>) method;
    }

    private <T> T present(@Nullable T answer, Object asked, String operation) {
        if (answer == null) {
            throw new CacheException(
                    method + ": " + operation + " of " + asked.getClass().getName() + " has returned null");
        }
        return answer;
    }

    GeneratedCacheKey key(Call<A> call) {
        return generator == null
                ? defaultKey(call)
                : present(generator.generateCacheKey(call), generator, "generateCacheKey");
    }

    /** As {@link MethodKeyGenerator}, without making the objects that it would be handed. */
    private GeneratedCacheKey defaultKey(Call<A> call) {
        StringBuilder text = new StringBuilder();
        int[] positions = method.keyPositions();
        for (int i = 0; i < positions.length; i++) {
            if (i > 0) {
                text.append(',');
            }
            try {
                KeyText.append(text, call.argument(positions[i]));
            } catch (KeyText.UnstableException e) {
                throw MethodKeyGenerator.refusal(method.toString(), positions[i], e);
            }
        }
        return new MethodKey(text.toString());
    }

    @SuppressWarnings("ReferenceEquality") // the very resolver, and the very cache
    <V> Cache<GeneratedCacheKey, V> cache(CacheResolver resolver, Call<A> call) {
        Cache<GeneratedCacheKey, V> resolved = resolver.resolveCache(call);
        Cache<GeneratedCacheKey, V> cache = present(resolved, resolver, "resolveCache");
        if (cache != declaredTo && resolver == this.resolver) {
            if (method.kind() == Kind.RESULT || method.kind() == Kind.PUT) {
                CacheAccess.declareValueType(cache, method.genericValueType());
            }
            declaredTo = cache;
        }
        return cache;
    }

    /** As {@link #cache}; null if the cache does not exist and the store has no room to create it. */
    <V> @Nullable Cache<GeneratedCacheKey, V> cacheUnlessFull(CacheResolver resolver, Call<A> call) {
        try {
            return cache(resolver, call);
        } catch (CacheException e) {
            if (CacheAccess.isStoreFull(e)) {
                return null;
            }
            throw e;
        }
    }

    /** As {@link #cacheUnlessFull} for a change. An application's resolver might give its cache a writer, which must not be skipped. */
    @Nullable
    Cache<GeneratedCacheKey, Object> cacheToChange(Call<A> call) {
        return method.resolverFactory() == CacheResolverFactory.class
                ? cacheUnlessFull(resolver, call)
                : cache(resolver, call);
    }

    /**
     * Stands in for a change of a cache that could not be created: another call may have created and filled it since.
     *
     * @param key null for all entries
     * @param transaction after whose end this is repeated; null for none
     */
    void invalidateIfCreated(Call<A> call, @Nullable GeneratedCacheKey key, @Nullable TransactionScope transaction) {
        if (transaction != null) {
            transaction.afterEnd(method.getCacheName(), () -> invalidateIfCreated(call, key, null));
        }
        Cache<GeneratedCacheKey, Object> cache = cacheUnlessFull(resolver, call);
        if (cache != null) {
            CacheAccess.change(
                    cache,
                    key,
                    key == null ? cache::clear : () -> CacheAccess.of(cache).invalidate(key));
        }
    }

    /** @param store returns whether it has stored the value, as this does */
    boolean putValue(Cache<?, ?> cache, BooleanSupplier store, Object value, String what) {
        boolean isStored = withValue(cache, store::getAsBoolean, value, what);
        if (isStored) {
            meter.put();
        }
        return isStored;
    }

    /** Does a step that may fail for the value, and says so then. */
    <T> T withValue(Cache<?, ?> cache, Supplier<T> step, Object value, String what) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            meter.error();
            if (!CacheAccess.isOutage(e) && isOfTheValue(e, value)) {
                throw new CacheException(
                        method + ": " + what + ", of class "
                                + value.getClass().getTypeName()
                                + ", cannot be put into the cache '" + cache.getName() + "': " + e.getMessage()
                                + (value instanceof Serializable
                                        ? ""
                                        : ". Let the class implement java.io.Serializable"),
                        e);
            }
            throw e;
        }
    }

    /** Whether the value is to blame, and not the store. */
    private static boolean isOfTheValue(RuntimeException failure, Object value) {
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
