package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * All annotated methods of an application, and what happens around their calls (JSR-107 chapter 11). Thread-safe; a call
 * blocks as long as its cache does, and its method.
 */
public final class CacheMethods implements AutoCloseable {
    private final Components components;
    private final MethodMeters meters;
    private final @Nullable MethodCounters counters;
    private final NamedCaches namedCaches;
    private final ResultHandler.Shared shared;
    private final Map<Class<?>, Map<Method, Prepared<?>>> prepared = new ConcurrentHashMap<>();

    /**
     * @param components where generators, resolvers and the cache manager come from
     * @param meters null for the counters that are built in, if the settings want statistics
     */
    public CacheMethods(Components components, AnnotationSettings settings, @Nullable MethodMeters meters) {
        this.components = components;
        this.shared = new ResultHandler.Shared(
                new TransactionScopes(components),
                new Completions(),
                new Flights(),
                new OutagePolicy(settings.onUnavailable()),
                settings.snapshotAge());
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
        shared.completions().close();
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

    /** A method, whose handlers are made at its first call. */
    private final class Prepared<A extends Annotation> {
        private record Handlers<A extends Annotation>(ResultHandler<A> results, ChangeHandler<A> changes) {}

        private final CacheMethod<A> method;
        private volatile @Nullable Handlers<A> handlers;

        Prepared(CacheMethod<A> method) {
            this.method = method;
        }

        /** Not in the constructor: what a container makes may call annotated methods itself. */
        private synchronized Handlers<A> makeHandlers() {
            Handlers<A> made = handlers;
            if (made == null) {
                ResolvedMethod<A> resolved = new ResolvedMethod<>(method, components, namedCaches, meters);
                made = new Handlers<>(
                        new ResultHandler<>(resolved, shared),
                        new ChangeHandler<>(resolved, shared.transactions(), shared.completions()));
                handlers = made;
            }
            return made;
        }

        @Nullable
        Object call(Object target, @Nullable Object[] arguments, Invocation invocation) throws Exception {
            Handlers<A> known = handlers;
            Handlers<A> with = known == null ? makeHandlers() : known;
            Call<A> call = new Call<>(method, target, arguments);
            return switch (method.kind()) {
                case RESULT -> with.results.result(call, invocation);
                case PUT -> with.changes.put(call, invocation);
                case REMOVE -> with.changes.remove(call, invocation);
                case REMOVE_ALL -> with.changes.removeAll(call, invocation);
            };
        }
    }
}
