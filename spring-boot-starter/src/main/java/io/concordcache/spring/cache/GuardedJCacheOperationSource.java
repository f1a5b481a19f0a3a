package io.concordcache.spring.cache;

import java.util.Collection;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheResult;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.jcache.interceptor.DefaultJCacheOperationSource;
import org.springframework.cache.jcache.interceptor.JCacheOperation;

/** Spring's reader of JSR-107 annotations, whose default resolvers give each an {@link InvocationCacheView}. Thread-safe. */
final class GuardedJCacheOperationSource extends DefaultJCacheOperationSource {
    private final ErrorPolicy errors;

    /** Takes the place of a source that has not been used yet. */
    GuardedJCacheOperationSource(DefaultJCacheOperationSource original, BeanFactory beans, ErrorPolicy errors) {
        super(
                original::getCacheManager,
                original::getCacheResolver,
                original::getExceptionCacheResolver,
                original::getKeyGenerator);
        setBeanFactory(beans);
        this.errors = errors;
    }

    @Override
    protected CacheResolver getDefaultCacheResolver() {
        return guarded(super.getDefaultCacheResolver());
    }

    @Override
    protected CacheResolver getDefaultExceptionCacheResolver() {
        return guarded(super.getDefaultExceptionCacheResolver());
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
                    InvocationScope.ofJsr107());
            if (context.getOperation() instanceof JCacheOperation<?> operation
                    && (operation.getCacheAnnotation() instanceof CacheResult
                            || operation.getCacheAnnotation() instanceof CachePut)) {
                InvocationCacheView.declare(views, context, CachedTypes::ofJsr107);
            }
            return views;
        };
    }
}
