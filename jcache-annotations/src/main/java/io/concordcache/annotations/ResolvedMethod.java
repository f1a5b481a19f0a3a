package io.concordcache.annotations;

import io.concordcache.annotations.key.LenientRecords;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.transactions.CacheFailures;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.Providers;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheResolver;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An annotated method together with its key generator, resolvers and meter. Thread-safe. */
final class ResolvedMethod<A extends Annotation> {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvedMethod.class);

    final CacheMethod<A> method;
    final CacheResolver resolver;
    final @Nullable CacheResolver exceptionResolver;
    final MethodMeter meter;
    private final @Nullable CacheKeyGenerator generator;

    /** See {@link SharedDefaultCaches#keysOf}. */
    private final UnaryOperator<GeneratedCacheKey> keys;

    private final CacheTarget.OnUnstorable onUnstorable;

    private final AtomicBoolean warnedOfUncacheable = new AtomicBoolean();
    private final AtomicBoolean loggedNull = new AtomicBoolean();

    /** The cache to which the method's value type was last declared. */
    private volatile @Nullable Cache<?, ?> declaredTo;

    private volatile boolean hasWrittenThrough;

    /** Null until the first lookup, which gives the bean's class. */
    private volatile @Nullable ValueType resultType;

    /** Obtains beans from the container, which may call annotated methods in turn. */
    ResolvedMethod(
            CacheMethod<A> method,
            UnaryOperator<GeneratedCacheKey> keys,
            Components components,
            CacheResolverFactory namedCaches,
            MethodMeters meters,
            CacheTarget.OnUnstorable onUnstorable) {
        this.onUnstorable = onUnstorable;
        this.method = method;
        this.keys = keys;
        Supplier<CacheResolverFactory> factories = () -> method.resolverFactory() == CacheResolverFactory.class
                ? namedCaches
                : components.get(method.resolverFactory());
        generator = method.keyGenerator() == CacheKeyGenerator.class ? null : components.get(method.keyGenerator());
        if (method.isAsynchronous()) {
            resolver = new LazyResolver(() -> resolverOf(factories.get()));
            exceptionResolver =
                    method.cachesExceptions() ? new LazyResolver(() -> exceptionResolverOf(factories.get())) : null;
        } else {
            CacheResolverFactory factory = factories.get();
            resolver = resolverOf(factory);
            exceptionResolver = method.cachesExceptions() ? exceptionResolverOf(factory) : null;
        }
        meter = meters.meterOf(method);
    }

    private CacheResolver resolverOf(CacheResolverFactory factory) {
        return requireResult(factory.getCacheResolver(method), factory, "getCacheResolver");
    }

    private CacheResolver exceptionResolverOf(CacheResolverFactory factory) {
        return requireResult(
                factory.getExceptionCacheResolver(asCacheResultMethod()), factory, "getExceptionCacheResolver");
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

    /** Returns the type that a hit must have. */
    ValueType resultType(CallContext<A> call) {
        ValueType known = resultType;
        if (known == null) {
            known = ValueType.of(method.genericValueType(), call.getTarget().getClass());
            resultType = known;
        }
        return known;
    }

    boolean wasOpened() {
        return declaredTo != null;
    }

    boolean hasDefaultKeys() {
        return generator == null;
    }

    /** Generates the key now, for a call that is handled later. */
    CallContext<A> withKey(CallContext<A> call) {
        return method.kind() == Kind.REMOVE_ALL ? call : call.withKey(() -> knownOrNewKey(call));
    }

    /** Returns whether the arguments of a default key were modified after {@link #withKey}. */
    boolean hasKeyChanged(CallContext<A> call) {
        GeneratedCacheKey known = call.knownKey();
        return known != null && hasDefaultKeys() && !known.equals(generateKey(call));
    }

    /** May open the cache, unlike {@link #withKey}. */
    GeneratedCacheKey key(CallContext<A> call) {
        GeneratedCacheKey key = knownOrNewKey(call);
        // A change with such an argument clears the cache. In a write-through cache it cannot, so no result is cached
        // there.
        boolean isChange = method.kind() != Kind.RESULT || method.skipGet();
        if (hasDefaultKeys() && (isChange || declaredTo == null || hasWrittenThrough)) {
            for (int position : method.keyPositions()) {
                if (LenientRecords.occurIn(call.argument(position))
                        && (isChange ? !target(call, null).writesThrough() : mayWriteThrough(call))) {
                    throw MethodKeyGenerator.invalidKeyParameter(
                            method.toString(),
                            position,
                            new KeyTextEncoder.UnstableException(
                                    "its equals method may ignore or convert a component, so that equal arguments have different keys"));
                }
            }
        }
        return key;
    }

    private boolean mayWriteThrough(CallContext<A> call) {
        try {
            return target(call, null).writesThrough();
        } catch (CacheException e) {
            return true;
        }
    }

    private GeneratedCacheKey knownOrNewKey(CallContext<A> call) {
        UnstorableKeyException failure = call.keyFailure();
        if (failure != null) {
            throw failure;
        }
        GeneratedCacheKey known = call.knownKey();
        return known == null ? generateKey(call) : known;
    }

    private GeneratedCacheKey generateKey(CallContext<A> call) {
        return keys.apply(
                generator == null
                        ? defaultKey(call)
                        : requireResult(generator.generateCacheKey(call), generator, "generateCacheKey"));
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
                Providers.access(cache).declareValueType(method.genericValueType());
            }
            if (Providers.access(cache).writesThrough()) {
                hasWrittenThrough = true;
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
            if (CacheFailures.isStoreFull(e)) {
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

    /** @param cache null if it could not be created, or is not needed yet; it is then resolved again, since another call may create and fill it */
    CacheTarget target(CallContext<A> call, @Nullable Cache<?, ?> cache) {
        return CacheTarget.of(
                cache == null ? method.getCacheName() : cache.getName(),
                () -> cache == null ? cacheUnlessFull(resolver, call) : cache,
                warnedOfUncacheable,
                onUnstorable);
    }

    /** Returns the target for an exception cache, whose failures {@link #cacheException} reports. */
    CacheTarget exceptionTarget(Cache<?, ?> cache) {
        return CacheTarget.of(cache.getName(), () -> cache, warnedOfUncacheable, CacheTarget.OnUnstorable.FAIL);
    }

    /** Passes a method's result to {@code store}, unless it is null. */
    void cacheResult(CacheTarget target, @Nullable Object result, Predicate<Object> store) {
        if (result == null) {
            meter.nullResult();
            if (loggedNull.compareAndSet(false, true)) {
                LOG.debug(
                        "{} returned null, which a JSR-107 cache cannot store; the method runs on every such call",
                        method);
            }
            return;
        }
        if (result instanceof Future || result instanceof CompletionStage) {
            throw new CacheException(method + " returned a " + result.getClass().getName()
                    + ", which cannot be cached; declare CompletionStage, CompletableFuture or Future, and the value"
                    + " is cached on completion");
        }
        putValue(target, () -> store.test(result), result, "its result");
    }

    /** Passes a method's exception to {@code store}. A cache failure is logged and added to it as suppressed. */
    void cacheException(Cache<?, ?> cache, Throwable exception, Predicate<Object> store) {
        try {
            if (store.test(exception)) {
                meter.put();
            }
        } catch (RuntimeException e) {
            meter.error();
            String message = method + ": its " + exception.getClass().getName() + " could not be put into the cache '"
                    + cache.getName() + "'";
            exception.addSuppressed(new CacheException(message, e));
            LOG.warn(message, e);
        }
    }

    /** Runs a put. If the value causes it to fail, throws an exception that names the method and the value's class. */
    void putValue(CacheTarget target, BooleanSupplier store, Object value, String what) {
        try {
            if (store.getAsBoolean()) {
                meter.put();
            }
        } catch (RuntimeException e) {
            meter.error();
            if (!CacheFailures.isOutage(e) && isCausedByValue(e, value)) {
                throw new CacheException(
                        method + ": " + what + ", of class "
                                + value.getClass().getTypeName()
                                + ", cannot be put into the cache '" + target.name() + "': " + e.getMessage()
                                + (value instanceof Serializable
                                        ? ""
                                        : ". Make the class implement java.io.Serializable")
                                + target.jsonAdvice(e),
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
