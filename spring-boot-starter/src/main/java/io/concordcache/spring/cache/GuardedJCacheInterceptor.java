package io.concordcache.spring.cache;

import io.concordcache.spring.compat.Guard;
import io.concordcache.transactions.ExpectedChange.Certainty;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Function;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.jcache.interceptor.JCacheAspectSupport;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;
import org.springframework.cache.jcache.interceptor.JCacheOperation;

/** Spring's interceptor of JSR-107 annotations, which gives each call an {@link InvocationScope}. Thread-safe. */
@SuppressWarnings("serial") // as its superclass, whose collaborators are not serializable either
class GuardedJCacheInterceptor extends JCacheInterceptor implements Guard {
    private final TransactionTracker transactions;
    private final ResultTypeRegistry resultTypes;

    /** Takes the place of an interceptor that is not initialized yet. */
    GuardedJCacheInterceptor(
            JCacheAspectSupport original, TransactionTracker transactions, ResultTypeRegistry resultTypes) {
        super(original::getErrorHandler);
        setCacheOperationSource(original.getCacheOperationSource());
        this.transactions = transactions;
        this.resultTypes = resultTypes;
    }

    @Override
    protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method, Object[] args) {
        return guard(invoker, target, method, args, locking -> super.execute(locking, target, method, args));
    }

    /** Runs Spring's handling of a call, which must invoke the method through the invoker that it receives. */
    final @Nullable Object guard(
            CacheOperationInvoker invoker,
            Object target,
            Method method,
            Object[] args,
            Function<CacheOperationInvoker, @Nullable Object> handling) {
        InvocationScope scope =
                new InvocationScope(transactions, method, target, null, new InvocationScope.Annotations() {
                    @Override
                    public void dryRun(ChangePredictor predictor, InvocationScope.@Nullable Result result) {
                        JCacheOperation<?> operation = operationOf(target, method);
                        if (GuardedJCacheOperationSource.isGuardedChange(operation)) {
                            predictor.assume(
                                    noEvictFor(operation).isEmpty()
                                            ? Certainty.CERTAIN
                                            : Certainty.UNLESS_EXCEPTION_MATCHES);
                            var _ = GuardedJCacheInterceptor.super.execute(() -> null, target, method, args);
                        }
                    }

                    @Override
                    public boolean keepsEntriesAfter(Throwable failure) {
                        return noEvictFor(operationOf(target, method)).stream()
                                .anyMatch(type -> type.isInstance(failure));
                    }
                });
        return scope.run(() -> handling.apply(() -> {
            scope.lockAhead();
            return scope.invoke(invoker);
        }));
    }

    private @Nullable JCacheOperation<?> operationOf(Object target, Method method) {
        return getCacheOperationSource().getCacheOperation(method, AopProxyUtils.ultimateTargetClass(target));
    }

    private static List<Class<? extends Throwable>> noEvictFor(@Nullable JCacheOperation<?> operation) {
        return switch (operation == null ? null : operation.getCacheAnnotation()) {
            case CacheRemove remove -> List.of(remove.noEvictFor());
            case CacheRemoveAll all -> List.of(all.noEvictFor());
            case null, default -> List.of();
        };
    }

    boolean changesCache(Method method, Class<?> targetClass) {
        return GuardedJCacheOperationSource.isGuardedChange(
                getCacheOperationSource().getCacheOperation(method, targetClass));
    }

    void declareResultTypes(Class<?> beanClass) {
        resultTypes.addJsr107Methods(beanClass, getCacheOperationSource());
    }
}
