package io.concordcache.spring.cache;

import io.concordcache.spring.compat.Guard;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;

/** Spring's interceptor of JSR-107 annotations, which gives each call an {@link InvocationScope}. Thread-safe. */
@SuppressWarnings("serial") // as its superclass, whose collaborators are not serializable either
final class GuardedJCacheInterceptor extends JCacheInterceptor implements Guard {
    private final TransactionTracker transactions;
    private final ResultTypeRegistry resultTypes;

    /** Takes the place of an interceptor that is not initialized yet. */
    GuardedJCacheInterceptor(
            JCacheInterceptor original, TransactionTracker transactions, ResultTypeRegistry resultTypes) {
        super(original::getErrorHandler);
        setCacheOperationSource(original.getCacheOperationSource());
        this.transactions = transactions;
        this.resultTypes = resultTypes;
    }

    @Override
    protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method, Object[] args) {
        InvocationScope scope = new InvocationScope(transactions, method, target, null, result -> {
            if (GuardedJCacheOperationSource.isGuardedChange(
                    getCacheOperationSource().getCacheOperation(method, AopProxyUtils.ultimateTargetClass(target)))) {
                super.execute(() -> null, target, method, args);
            }
        });
        return scope.run(() -> super.execute(() -> scope.invoke(invoker), target, method, args));
    }

    void declareResultTypes(Class<?> beanClass) {
        resultTypes.addJsr107Methods(beanClass, getCacheOperationSource());
    }
}
