package io.concordcache.annotations;

import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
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

/**
 * All annotated methods of an application, and what happens around their calls (JSR-107 chapter 11). Thread-safe; a call
 * blocks as long as its cache does, and its method.
 */
public final class CacheMethods implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CacheMethods.class.getName());

    private final Components components;
    private final MethodMeters meters;
    private final @Nullable MethodCounters counters;
    private final NamedCaches namedCaches;
    private final Completions completions = new Completions();
    private final Flights flights = new Flights();
    private final TransactionScopes transactions;
    private final Duration snapshotAge;
    private final OutagePolicy outages;
    private final Map<Class<?>, Map<Method, Prepared<?>>> prepared = new ConcurrentHashMap<>();

    /**
     * @param components where generators, resolvers and the cache manager come from
     * @param meters null for the counters that are built in, if the settings want statistics
     */
    public CacheMethods(Components components, AnnotationSettings settings, @Nullable MethodMeters meters) {
        this.components = components;
        this.transactions = new TransactionScopes(components);
        this.snapshotAge = settings.snapshotAge();
        this.outages = new OutagePolicy(settings.onUnavailable());
        this.namedCaches = new NamedCaches(components::cacheManager, settings.createCaches());
        this.counters = meters == null && settings.statistics() ? new MethodCounters() : null;
        this.meters = meters != null ? meters : counters != null ? counters : method -> MethodMeter.NONE;
    }

    /** The counters that are built in, by {@code package.Class.method(package.Type)}; empty if statistics are off. */
    public Map<String, MethodStatisticsMXBean> statistics() {
        return counters == null ? Map.of() : counters.byMethod();
    }

    /** Ends what was begun for statistics and futures; cache managers are not closed. */
    @Override
    public void close() {
        completions.close();
        if (counters != null) {
            counters.close();
        }
    }

    /**
     * Calls a method, or answers from its cache.
     *
     * @param method as declared
     * @param target the object; its class may be a subclass that a container made
     * @param arguments not changed
     * @return what the method returns, or would have returned
     * @throws CacheException if the key cannot be made, the cache is not there, or fails; and what the method throws, or has
     *     thrown when its exception was cached
     */
    public @Nullable Object call(Method method, Object target, @Nullable Object[] arguments, Invocation invocation)
            throws Exception {
        return prepared(method, target.getClass()).call(target, arguments, invocation);
    }

    private Prepared<?> prepared(Method method, Class<?> type) {
        Map<Method, Prepared<?>> ofType = prepared.get(type);
        Prepared<?> found = ofType == null ? null : ofType.get(method);
        return found == null ? prepare(method, type) : found;
    }

    private Prepared<?> prepare(Method method, Class<?> type) {
        CacheMethod<?> resolved = CacheMethod.of(method, type);
        if (resolved == null) {
            throw new CacheException(MethodNames.of(method) + " has no cache annotation, nor has " + type.getName());
        }
        Prepared<?> made = new Prepared<>(resolved);
        Prepared<?> other = prepared.computeIfAbsent(type, each -> new ConcurrentHashMap<>())
                .putIfAbsent(method, made);
        return other == null ? made : other;
    }

    /** Knows whether the method has been called. */
    private static final class TrackedInvocation implements Invocation {
        private final Invocation invocation;
        private volatile boolean hasRun;

        TrackedInvocation(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public @Nullable Object proceed() throws Exception {
            hasRun = true;
            return invocation.proceed();
        }
    }

    /** A method with all that its annotations name. */
    private final class Prepared<A extends Annotation> {
        private final CacheMethod<A> method;
        private final AtomicBoolean saidNull = new AtomicBoolean();
        private volatile @Nullable Parts parts;

        Prepared(CacheMethod<A> method) {
            this.method = method;
        }

        private record Parts(
                @Nullable CacheKeyGenerator generator,
                CacheResolver resolver,
                @Nullable CacheResolver exceptionResolver,
                MethodMeter meter) {}

        /** Not in the constructor: what a container makes may call annotated methods itself. */
        private Parts parts() {
            Parts made = parts;
            return made == null ? makeParts() : made;
        }

        private synchronized Parts makeParts() {
            Parts made = parts;
            if (made == null) {
                CacheResolverFactory factory = method.resolverFactory() == CacheResolverFactory.class
                        ? namedCaches
                        : components.get(method.resolverFactory());
                made = new Parts(
                        method.keyGenerator() == CacheKeyGenerator.class ? null : components.get(method.keyGenerator()),
                        present(factory.getCacheResolver(method), factory, "getCacheResolver"),
                        method.cachesExceptions()
                                ? present(
                                        factory.getExceptionCacheResolver(ofResult()),
                                        factory,
                                        "getExceptionCacheResolver")
                                : null,
                        meters.meterOf(method));
                parts = made;
            }
            return made;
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

        @Nullable
        Object call(Object target, @Nullable Object[] arguments, Invocation invocation) throws Exception {
            Parts with = parts();
            Call<A> call = new Call<>(method, target, arguments);
            return switch (method.kind()) {
                case RESULT -> result(with, call, invocation);
                case PUT -> put(with, call, invocation);
                case REMOVE -> remove(with, call, invocation);
                case REMOVE_ALL -> removeAll(with, call, invocation);
            };
        }

        private GeneratedCacheKey key(Parts with, Call<A> call) {
            CacheKeyGenerator generator = with.generator;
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

        private <V> Cache<GeneratedCacheKey, V> cache(CacheResolver resolver, Call<A> call) {
            Cache<GeneratedCacheKey, V> cache = resolver.resolveCache(call);
            return present(cache, resolver, "resolveCache");
        }

        // @CacheResult

        /** Only a failure from before the method runs leads here to running it; {@code skipGet} writes, and fails as a put. */
        private @Nullable Object result(Parts with, Call<A> call, Invocation invocation) throws Exception {
            GeneratedCacheKey key = key(with, call);
            if (method.skipGet()) {
                return result(with, call, key, invocation);
            }
            TrackedInvocation tracked = new TrackedInvocation(invocation);
            Object result;
            try {
                result = result(with, call, key, tracked);
            } catch (CacheException e) {
                if (tracked.hasRun || !outages.tolerates(e, with.meter)) {
                    throw e;
                }
                return invocation.proceed();
            }
            if (tracked.hasRun || method.once() == null || !method.isAsynchronous() || result == null) {
                return result;
            }
            CompletionStage<?> following = (CompletionStage<?>) result;
            return Flights.stage(() -> following)
                    .exceptionallyCompose(
                            failure -> !tracked.hasRun && outages.tolerates(Completions.unwrapped(failure), with.meter)
                                    ? Flights.stage(invocation::proceed)
                                    : CompletableFuture.failedFuture(failure));
        }

        private @Nullable Object result(Parts with, Call<A> call, GeneratedCacheKey key, Invocation invocation)
                throws Exception {
            Cache<GeneratedCacheKey, Object> cache = cache(with.resolver, call);
            Cache<GeneratedCacheKey, Throwable> exceptions =
                    with.exceptionResolver == null ? null : cache(with.exceptionResolver, call);
            TransactionScope.Change own = transactions.change(cache, key);
            if (!method.skipGet()) {
                Object cached = own == null ? cached(with, cache, key) : own.value();
                if (cached != null) {
                    with.meter.hit();
                    return method.isAsynchronous() ? CompletableFuture.completedFuture(cached) : cached;
                }
                Throwable exception = exceptions == null ? null : cached(with, exceptions, key);
                if (exception != null) {
                    with.meter.hit();
                    throw Flights.asException(exception);
                }
            }
            with.meter.miss();
            Computation computation = new Computation(with, cache, exceptions, key, invocation);
            ComputeOnce once = method.once();
            if (once == null || own != null) { // what a transaction has changed is its own
                return computation.compute();
            }
            return method.isAsynchronous()
                    ? flights.runStage(cache, key, once, computation)
                    : flights.run(cache, key, once, computation);
        }

        private <V> @Nullable V cached(Parts with, Cache<GeneratedCacheKey, V> cache, GeneratedCacheKey key) {
            try {
                V value = cache.get(key);
                outages.cacheAnswered();
                return value;
            } catch (RuntimeException e) {
                with.meter.error();
                throw e;
            }
        }

        /** One call that has missed. */
        private final class Computation implements Flights.Search {
            private final Parts with;
            private final Cache<GeneratedCacheKey, Object> cache;
            private final @Nullable Cache<GeneratedCacheKey, Throwable> exceptions;
            private final GeneratedCacheKey key;
            private final Invocation invocation;

            /** The loads whose keys must be unwritten for a result or failure to be shared; none until the method runs. */
            private final List<CacheAccess.Load> loads = new CopyOnWriteArrayList<>();

            Computation(
                    Parts with,
                    Cache<GeneratedCacheKey, Object> cache,
                    @Nullable Cache<GeneratedCacheKey, Throwable> exceptions,
                    GeneratedCacheKey key,
                    Invocation invocation) {
                this.with = with;
                this.cache = cache;
                this.exceptions = exceptions;
                this.key = key;
                this.invocation = invocation;
            }

            @Override
            public @Nullable Object look() throws Exception {
                Object cached = cached(with, cache, key);
                Throwable exception = cached != null || exceptions == null ? null : cached(with, exceptions, key);
                if (exception != null) {
                    throw Flights.asException(exception);
                }
                return cached;
            }

            @Override
            public boolean isCurrent() {
                return !loads.isEmpty()
                        && loads.stream().allMatch(load -> load.isCurrent().getAsBoolean());
            }

            @Override
            public @Nullable Object compute() throws Exception {
                TransactionScope transaction = transactions.join();
                CacheAccess.Load ofResult = begin(cache, transaction);
                CacheAccess.Load ofException = exceptions == null ? null : begin(exceptions, transaction);
                loads.add(ofResult);
                Object result;
                try {
                    result = invocation.proceed();
                } catch (Throwable e) {
                    if (exceptions != null
                            && ofException != null
                            && method.filter().accepts(e)) {
                        loads.add(ofException);
                        keepException(with, exceptions, ofException, e);
                    }
                    throw e;
                }
                if (result != null && method.isAsynchronous()) {
                    return completions.then(result, method.getMethod().getReturnType(), (value, failure) -> {
                        if (failure == null) {
                            keepResult(with, cache, ofResult, value);
                        }
                    });
                }
                keepResult(with, cache, ofResult, result);
                return result;
            }

            private CacheAccess.Load begin(Cache<GeneratedCacheKey, ?> into, @Nullable TransactionScope transaction) {
                CacheAccess access = CacheAccess.of(into);
                Duration age = transaction == null ? Duration.ZERO : snapshotAge;
                CacheAccess.Load begun = method.skipGet() ? access.beginReload(key, age) : access.beginLoad(key, age);
                return new CacheAccess.Load(
                        value -> {
                            BooleanSupplier store = begun.prepare().apply(value);
                            if (method.skipGet()) {
                                return () -> replace(into, transaction, value, store);
                            }
                            return () -> storeOrSkip(
                                    transaction == null ? store : () -> transaction.store(into, key, store));
                        },
                        () -> (transaction == null || !transaction.isPrivate(into, key))
                                && begun.isCurrent().getAsBoolean());
            }

            private boolean storeOrSkip(BooleanSupplier store) {
                try {
                    return store.getAsBoolean();
                } catch (CacheException e) {
                    if (outages.tolerates(e, with.meter)) {
                        return false;
                    }
                    throw e;
                }
            }

            /** A method with {@code skipGet} may itself change the source, so what got into the cache beside it may be older. */
            private boolean replace(
                    Cache<GeneratedCacheKey, ?> into,
                    @Nullable TransactionScope transaction,
                    Object value,
                    BooleanSupplier store) {
                if (transaction != null && !CacheAccess.writesThrough(into)) {
                    transaction.changed(into, key, new TransactionScope.Change(value, store));
                    return true;
                }
                AtomicBoolean isStored = new AtomicBoolean();
                CacheAccess.change(into, key, () -> {
                    isStored.set(store.getAsBoolean());
                    if (!isStored.get() || transaction != null) {
                        CacheAccess.of(into).invalidate(key);
                    }
                });
                if (transaction != null) {
                    transaction.changed(into, key, TransactionScope.Change.REMOVAL);
                }
                return isStored.get();
            }
        }

        private void keepResult(
                Parts with, Cache<GeneratedCacheKey, Object> cache, CacheAccess.Load load, @Nullable Object result) {
            if (result == null) {
                with.meter.nullResult();
                if (saidNull.compareAndSet(false, true)) {
                    LOG.log(
                            System.Logger.Level.DEBUG,
                            "{0} has returned null, which a cache of JSR-107 cannot hold: it runs at each such call",
                            method);
                }
                return;
            }
            if (result instanceof Future || result instanceof CompletionStage) {
                throw new CacheException(
                        method + " has returned a " + result.getClass().getName()
                                + ", which cannot be cached; declare CompletionStage, CompletableFuture or Future, and the value"
                                + " is cached when it is there");
            }
            var unused =
                    putValue(with, cache, () -> load.prepare().apply(result).getAsBoolean(), result, "its result");
        }

        /** @param store returns whether it has stored the value, as this does */
        private boolean putValue(Parts with, Cache<?, ?> cache, BooleanSupplier store, Object value, String what) {
            boolean isStored = withValue(with, cache, store::getAsBoolean, value, what);
            if (isStored) {
                with.meter.put();
            }
            return isStored;
        }

        /** Does a step that may fail for the value, and says so then. */
        private <T> T withValue(Parts with, Cache<?, ?> cache, Supplier<T> step, Object value, String what) {
            try {
                return step.get();
            } catch (RuntimeException e) {
                with.meter.error();
                if (isOfTheValue(e, value)) {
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

        /** The caller gets the method's exception in any case. */
        private void keepException(
                Parts with, Cache<GeneratedCacheKey, Throwable> cache, CacheAccess.Load load, Throwable exception) {
            try {
                if (load.prepare().apply(exception).getAsBoolean()) {
                    with.meter.put();
                }
            } catch (RuntimeException e) {
                with.meter.error();
                exception.addSuppressed(new CacheException(
                        method + ": its " + exception.getClass().getName() + " could not be put into the cache '"
                                + cache.getName() + "'",
                        e));
                LOG.log(
                        System.Logger.Level.WARNING,
                        method + ": its " + exception.getClass().getName() + " could not be put into the cache '"
                                + cache.getName() + "'",
                        e);
            }
        }

        // @CachePut, @CacheRemove, @CacheRemoveAll

        private @Nullable Object put(Parts with, Call<A> call, Invocation invocation) throws Exception {
            Object value = call.argument(method.valuePosition());
            GeneratedCacheKey key = key(with, call);
            Cache<GeneratedCacheKey, Object> cache = cache(with.resolver, call);
            return around(invocation, () -> {
                if (value == null) {
                    throw new NullPointerException(method
                            + ": the parameter marked @CacheValue is null, which a cache of JSR-107 cannot hold; "
                            + (method.afterInvocation() ? "the method has run" : "the method was not called"));
                }
                TransactionScope transaction = transactions.join();
                if (transaction == null) {
                    CacheAccess.change(cache, key, () -> putNow(with, cache, key, value));
                } else {
                    transaction.changed(
                            cache,
                            key,
                            new TransactionScope.Change(value, putLater(with, cache, key, value, transaction)));
                }
            });
        }

        private void putNow(Parts with, Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, Object value) {
            var unused = putValue(with, cache, CacheAccess.plainPut(cache, key).apply(value), value, "its @CacheValue");
        }

        /** Removes the old value now, and returns what stores the new one after the commit. */
        private BooleanSupplier putLater(
                Parts with,
                Cache<GeneratedCacheKey, Object> cache,
                GeneratedCacheKey key,
                Object value,
                TransactionScope transaction) {
            transaction.changed(cache, key, TransactionScope.Change.REMOVAL); // in case the cache fails here
            CacheAccess access = CacheAccess.of(cache);
            if (CacheAccess.writesThrough(cache)) {
                putNow(with, cache, key, value); // the writer takes part in the transaction, and must not run again
                access.invalidate(key);
                return () -> false;
            }
            Supplier<BooleanSupplier> prepare = () -> {
                access.invalidate(key);
                return access.beginReload(key, Duration.ZERO).prepare().apply(value);
            };
            BooleanSupplier store = withValue(with, cache, prepare, value, "its @CacheValue");
            return () -> putValue(with, cache, store, value, "its @CacheValue");
        }

        private @Nullable Object remove(Parts with, Call<A> call, Invocation invocation) throws Exception {
            GeneratedCacheKey key = key(with, call);
            Cache<GeneratedCacheKey, Object> cache = cache(with.resolver, call);
            return around(invocation, () -> {
                TransactionScope transaction = transactions.join();
                if (transaction != null) {
                    transaction.changed(cache, key, TransactionScope.Change.REMOVAL);
                }
                counted(with, () -> CacheAccess.change(cache, key, () -> cache.remove(key)));
            });
        }

        private @Nullable Object removeAll(Parts with, Call<A> call, Invocation invocation) throws Exception {
            Cache<GeneratedCacheKey, Object> cache = cache(with.resolver, call);
            return around(invocation, () -> {
                TransactionScope transaction = transactions.join();
                if (transaction != null) {
                    transaction.emptied(cache);
                }
                counted(with, () -> CacheAccess.change(cache, null, cache::removeAll));
            });
        }

        private void counted(Parts with, Runnable removal) {
            try {
                removal.run();
            } catch (RuntimeException e) {
                with.meter.error();
                throw e;
            }
            with.meter.removal();
        }

        /** The action before the call, or after it if it returns, or throws what the annotation lists. */
        private @Nullable Object around(Invocation invocation, Runnable action) throws Exception {
            if (!method.afterInvocation()) {
                action.run();
                return invocation.proceed();
            }
            Object result;
            try {
                result = invocation.proceed();
            } catch (Throwable e) {
                afterFailure(e, action);
                throw e;
            }
            if (result != null && method.isAsynchronous()) {
                return completions.then(result, method.getMethod().getReturnType(), (value, failure) -> {
                    if (failure == null) {
                        action.run();
                    } else {
                        afterFailure(failure, action);
                    }
                });
            }
            action.run();
            return result;
        }

        /** The caller gets the method's exception in any case, with that of the cache beside it. */
        private void afterFailure(Throwable failure, Runnable action) {
            if (method.filter().accepts(failure)) {
                try {
                    action.run();
                } catch (RuntimeException e) {
                    failure.addSuppressed(e);
                }
            }
        }
    }
}
