package io.concordcache.spring.cache;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spring.compat.Guard;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.annotation.CacheMethodDetails;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.jcache.interceptor.DefaultJCacheOperationSource;
import org.springframework.cache.jcache.interceptor.JCacheOperation;

/** Spring's reader of JSR-107 annotations, whose default resolvers give each an {@link InvocationCacheView}. Thread-safe. */
final class GuardedJCacheOperationSource extends DefaultJCacheOperationSource implements Guard {
    private final ErrorPolicy errors;
    private final WrappedCaches wrapped;
    private final BeanFactory beans;

    /** @param singletons how many existed then; until all do, a bean may be known only by the return type of its factory method */
    private record Analysis(SharedDefaultCaches caches, int singletons) {}

    private volatile @Nullable Analysis analysis;
    private volatile boolean isStarted;
    private final Map<Method, ValueType> exceptionTypes = new ConcurrentHashMap<>();

    /** Takes the place of a source that has not been used yet. */
    GuardedJCacheOperationSource(
            DefaultJCacheOperationSource original, BeanFactory beans, ErrorPolicy errors, WrappedCaches wrapped) {
        super(
                original::getCacheManager,
                original::getCacheResolver,
                original::getExceptionCacheResolver,
                original::getKeyGenerator);
        setBeanFactory(beans);
        this.errors = errors;
        this.wrapped = wrapped;
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        super.afterSingletonsInstantiated();
        analysis = null;
        isStarted = true;
    }

    @Override
    protected CacheResolver getDefaultCacheResolver() {
        return guardedPerBean(super.getDefaultCacheResolver());
    }

    private CacheResolver guardedPerBean(CacheResolver unguarded) {
        CacheResolver resolver = guarded(unguarded);
        return (GuardedResolver) context -> perBean(resolver.resolveCaches(context), context);
    }

    @Override
    protected CacheResolver getDefaultExceptionCacheResolver() {
        CacheResolver resolver = guarded(super.getDefaultExceptionCacheResolver());
        return (GuardedResolver) context -> {
            Collection<? extends Cache> views = resolver.resolveCaches(context);
            InvocationCacheView.expect(views, exceptionTypes.computeIfAbsent(context.getMethod(), ValueType::thrownBy));
            return perBean(views, context);
        };
    }

    @Override
    protected CacheResolver getCacheResolver(@Nullable CacheResolverFactory factory, CacheMethodDetails<?> details) {
        CacheResolver resolver = super.getCacheResolver(factory, details);
        return resolver instanceof GuardedResolver ? resolver : guardedPerBean(resolver);
    }

    private interface GuardedResolver extends CacheResolver {}

    private static boolean isLoad(JCacheOperation<?> operation) {
        return operation.getCacheAnnotation() instanceof CacheResult result && !result.skipGet();
    }

    /** Returns whether an operation changes a cache, and its resolver supports a dry run. */
    static boolean isGuardedChange(@Nullable JCacheOperation<?> operation) {
        return operation != null && !isLoad(operation) && operation.getCacheResolver() instanceof GuardedResolver;
    }

    private GuardedResolver guarded(CacheResolver resolver) {
        return context -> {
            boolean isLoad = context.getOperation() instanceof JCacheOperation<?> operation && isLoad(operation);
            Collection<? extends Cache> views = InvocationCacheView.viewsOf(
                    resolver.resolveCaches(context),
                    isLoad ? InvocationCacheView.Kind.LOAD : InvocationCacheView.Kind.CHANGE,
                    errors,
                    wrapped::behind,
                    InvocationScope.ofJsr107());
            if (context.getOperation() instanceof JCacheOperation<?> operation
                    && (operation.getCacheAnnotation() instanceof CacheResult
                            || operation.getCacheAnnotation() instanceof CachePut)) {
                InvocationCacheView.declare(views, context, CachedTypes::ofJsr107);
            }
            return views;
        };
    }

    private static boolean usesDefaultCache(JCacheOperation<?> operation) {
        return operation.getCacheName().endsWith(")")
                && operation.getCacheAnnotation() instanceof CacheResult result
                && result.cacheName().isEmpty()
                && operation.getCacheResolver() instanceof GuardedResolver;
    }

    /** Separates the entries of beans that have the same default cache. Leaves the caches of other providers alone. */
    private Collection<? extends Cache> perBean(
            Collection<? extends Cache> views, CacheOperationInvocationContext<?> context) {
        if (!(context.getOperation() instanceof JCacheOperation<?> operation)
                || !(beans instanceof ConfigurableListableBeanFactory listable)
                || views.size() != 1) {
            return views;
        }
        Cache view = views.iterator().next();
        boolean isOwner = usesDefaultCache(operation);
        if ((!isOwner && isLoad(operation))
                || !(InvocationCacheView.in(view) != null || view instanceof ChangePredictor.DryRunCache)) {
            return views;
        }
        SharedDefaultCaches shared = sharedCaches(listable);
        return shared.contains(view.getName()) && (!isOwner || shared.contains(operation.getCacheName()))
                ? List.of(new PerBeanCache(view, isOwner ? shared.nameOf(context.getTarget()) : null))
                : views;
    }

    private SharedDefaultCaches sharedCaches(ConfigurableListableBeanFactory listable) {
        Analysis known = analysis;
        if (known == null || (!isStarted && known.singletons() != listable.getSingletonCount())) {
            known = new Analysis(
                    new SharedDefaultCaches(listable, this, GuardedJCacheOperationSource::usesDefaultCache),
                    listable.getSingletonCount());
            analysis = known;
        }
        return known.caches();
    }
}
