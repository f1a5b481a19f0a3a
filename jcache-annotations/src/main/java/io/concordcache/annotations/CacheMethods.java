package io.concordcache.annotations;

import io.concordcache.annotations.reflect.MethodNames;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.cache.CacheException;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/**
 * Applies the caching behaviour of JSR-107 chapter 11 to the annotated methods of an application. Thread-safe; a call
 * blocks while its cache operations and its method do.
 */
public final class CacheMethods implements AutoCloseable {
    private final Components components;
    private final MethodMeters meters;
    private final @Nullable MethodCounters counters;
    private final NamedCacheResolverFactory namedCaches;
    private final CacheResultHandler.Shared shared;
    private final Map<Class<?>, Map<Method, PreparedMethod<?>>> prepared = new ConcurrentHashMap<>();

    /** Null until the first call. */
    private volatile @Nullable SharedDefaultCaches sharedDefaults;

    /**
     * Creates an instance, which resolves each method at its first call.
     *
     * @param components supplies key generators, resolver factories and the cache manager
     * @param meters null to use the built-in counters if the settings enable statistics
     */
    public CacheMethods(Components components, AnnotationSettings settings, @Nullable MethodMeters meters) {
        this.components = components;
        this.shared = new CacheResultHandler.Shared(
                new TransactionScopes(components),
                new AsyncCompletions(),
                new SingleFlight(),
                new OutagePolicy(settings.onUnavailable(), settings.readTimeout()));
        this.namedCaches = new NamedCacheResolverFactory(components::cacheManager, settings.createCaches());
        this.counters = meters == null && settings.statistics() ? new MethodCounters() : null;
        this.meters = meters != null ? meters : counters != null ? counters : method -> MethodMeter.NONE;
    }

    /**
     * Returns the built-in counters, keyed by {@code package.Class.method(package.Type)}; empty if statistics are
     * disabled or custom meters are used.
     */
    public Map<String, MethodStatisticsMXBean> statistics() {
        return counters == null ? Map.of() : counters.byMethod();
    }

    /** Unregisters the statistics MXBeans and stops the threads that poll futures and replicas. Does not close cache managers. */
    @Override
    public void close() {
        shared.completions().close();
        shared.transactions().replicaLag.close();
        if (counters != null) {
            counters.close();
        }
    }

    /**
     * Invokes an annotated method, or returns its cached result.
     *
     * @param method the method as declared
     * @param target the receiver; its class may be a container-generated subclass
     * @param arguments the arguments, which are not modified
     * @param invocation runs the method itself
     * @return the method's result or the cached result; null if the method returns null or is void
     * @throws CacheException if the key cannot be generated, or the cache is missing or fails
     * @throws Exception if the method throws it, or it is found in the exception cache
     */
    public @Nullable Object call(Method method, Object target, @Nullable Object[] arguments, Invocation invocation)
            throws Exception {
        return prepared(method, target.getClass()).call(target, arguments, invocation);
    }

    /**
     * Tells the caches that a transaction has begun on the calling thread, so that they know the age of its data, and lock the keys of the annotated
     * methods that have called it before it commits. Otherwise a transaction is noticed at its first annotated call, and its {@link Transactions#age} applies. Does nothing outside a transaction.
     */
    public void joinTransaction() {
        var _ = shared.transactions().joinAtStart();
    }

    /**
     * Runs code that may begin and commit a transaction, and returns its result. If its exception shows that the database may still commit, the
     * transaction's keys stay uncached for about a minute. JTA may report such a transaction as rolled back, or as committed.
     */
    public @Nullable Object observeCommit(Invocation transactional) throws Exception {
        return shared.transactions().observeCommit(transactional);
    }

    private PreparedMethod<?> prepared(Method method, Class<?> type) {
        Map<Method, PreparedMethod<?>> ofType = prepared.get(type);
        PreparedMethod<?> found = ofType == null ? null : ofType.get(method);
        return found == null ? prepare(method, type) : found;
    }

    private PreparedMethod<?> prepare(Method method, Class<?> type) {
        CacheMethod<?> resolved = CacheMethod.of(method, type);
        if (resolved == null) {
            throw new CacheException(
                    MethodNames.of(method) + " has no cache annotation, and neither does " + type.getName());
        }
        PreparedMethod<?> made = new PreparedMethod<>(resolved, sharedDefaults().keysOf(resolved, type));
        PreparedMethod<?> other = prepared.computeIfAbsent(type, each -> new ConcurrentHashMap<>())
                .putIfAbsent(method, made);
        return other == null ? made : other;
    }

    private SharedDefaultCaches sharedDefaults() {
        SharedDefaultCaches known = sharedDefaults;
        if (known == null) {
            known = new SharedDefaultCaches(components.beanClasses());
            sharedDefaults = known;
        }
        return known;
    }

    /** A method whose handlers are created at its first call. */
    private final class PreparedMethod<A extends Annotation> {
        private record Handlers<A extends Annotation>(CacheResultHandler<A> results, PutRemoveHandler<A> changes) {}

        private final CacheMethod<A> method;
        private final UnaryOperator<GeneratedCacheKey> keys;
        private volatile @Nullable Handlers<A> handlers;

        PreparedMethod(CacheMethod<A> method, UnaryOperator<GeneratedCacheKey> keys) {
            this.keys = keys;
            this.method = method;
        }

        /**
         * Creates the handlers lazily, because beans that the container instantiates may call annotated methods
         * themselves.
         */
        private synchronized Handlers<A> makeHandlers() {
            Handlers<A> made = handlers;
            if (made == null) {
                ResolvedMethod<A> resolved = new ResolvedMethod<>(
                        method,
                        keys,
                        components,
                        namedCaches,
                        meters,
                        shared.outages().onUnstorable());
                made = new Handlers<>(
                        new CacheResultHandler<>(resolved, shared),
                        new PutRemoveHandler<>(resolved, shared.transactions(), shared.completions()));
                handlers = made;
            }
            return made;
        }

        @Nullable
        Object call(Object target, @Nullable Object[] arguments, Invocation invocation) throws Exception {
            Handlers<A> known = handlers;
            Handlers<A> with = known == null ? makeHandlers() : known;
            CallContext<A> call = new CallContext<>(method, target, arguments);
            return switch (method.kind()) {
                case RESULT ->
                    method.skipGet() ? with.changes.reload(call, invocation) : with.results.result(call, invocation);
                case PUT -> with.changes.put(call, invocation);
                case REMOVE, REMOVE_ALL -> with.changes.remove(call, invocation);
            };
        }
    }
}
