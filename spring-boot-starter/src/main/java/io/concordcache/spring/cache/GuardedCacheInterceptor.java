package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;

/** Spring's interceptor of cache annotations, which gives each an {@link InvocationCacheView}. Other caches are left alone. Thread-safe. */
@SuppressWarnings("serial") // as its superclass, whose collaborators are not serializable either
final class GuardedCacheInterceptor extends CacheInterceptor {
    /** Spring resolves all caches of a call on its thread, before any method runs. */
    private static final ThreadLocal<@Nullable InvocationWrites> RESOLVING = new ThreadLocal<>();

    private final ErrorPolicy errors;

    /** Takes the place of an interceptor that is not initialized yet. */
    GuardedCacheInterceptor(CacheInterceptor original, BeanFactory beans, ErrorPolicy errors) {
        configure(original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
        setCacheOperationSource(original.getCacheOperationSource());
        setBeanFactory(beans);
        this.errors = errors.with(this::getErrorHandler);
    }

    @Override
    protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method, Object[] args) {
        InvocationWrites invocation = new InvocationWrites(method.getReturnType());
        InvocationWrites outer = RESOLVING.get();
        RESOLVING.set(invocation);
        try {
            return invocation.complete(() -> super.execute(() -> invocation.invoke(invoker), target, method, args));
        } finally {
            RESOLVING.set(outer);
        }
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        Collection<? extends Cache> views = InvocationCacheView.viewsOf(
                super.getCaches(context, resolver),
                context.getOperation() instanceof CacheableOperation
                        ? InvocationCacheView.Kind.LOAD
                        : InvocationCacheView.Kind.CHANGE,
                errors,
                RESOLVING.get());
        if (!(context.getOperation() instanceof CacheEvictOperation)) {
            InvocationCacheView.declare(views, context, CachedTypes::ofResult);
        }
        return views;
    }

    @Override
    protected <T> @Nullable T doGet(Cache cache, Object key, Callable<T> valueLoader) {
        return cache instanceof InvocationCacheView
                ? cache.get(key, valueLoader)
                : super.doGet(cache, key, valueLoader);
    }
}
