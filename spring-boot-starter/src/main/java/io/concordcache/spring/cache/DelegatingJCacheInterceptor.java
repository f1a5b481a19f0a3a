package io.concordcache.spring.cache;

import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperationInvoker.ThrowableWrapper;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;

/** Like {@link DelegatingCacheInterceptor}, for the annotations of JSR-107. Thread-safe. */
@SuppressWarnings("serial") // as its superclass
final class DelegatingJCacheInterceptor extends GuardedJCacheInterceptor {
    private final JCacheInterceptor own;

    /** @param own an interceptor that is initialized */
    DelegatingJCacheInterceptor(JCacheInterceptor own, Collaborators collaborators) {
        super(own, collaborators.transactions(), collaborators.resultTypes());
        this.own = own;
        afterPropertiesSet();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        try {
            return guard(
                    () -> {
                        try {
                            return invocation.proceed();
                        } catch (Throwable e) {
                            throw new ThrowableWrapper(e);
                        }
                    },
                    Objects.requireNonNull(invocation.getThis()),
                    invocation.getMethod(),
                    invocation.getArguments(),
                    locking -> DelegatingCacheInterceptor.handle(own, invocation, locking));
        } catch (ThrowableWrapper e) {
            throw e.getOriginal();
        }
    }
}
