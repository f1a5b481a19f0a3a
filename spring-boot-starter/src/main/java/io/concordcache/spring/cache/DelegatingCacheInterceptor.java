package io.concordcache.spring.cache;

import io.concordcache.spring.compat.ObservedResolvers;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheOperationInvoker.ThrowableWrapper;

/**
 * Guards an interceptor that Concord cannot replace, such as the application's subclass. That one still handles the annotations,
 * but gets views of the caches. Keys are locked ahead only where an advisor calls this interceptor in its place. Thread-safe.
 */
@SuppressWarnings("serial") // as its superclass
final class DelegatingCacheInterceptor extends GuardedCacheInterceptor {
    private final CacheAspectSupport own;

    DelegatingCacheInterceptor(CacheAspectSupport own, Collaborators collaborators) {
        super(own, collaborators);
        this.own = own;
        ObservedResolvers.install(
                own,
                (caches, context) -> viewsOf(caches, context, InvocationScope.outsideMethodOf(context.getTarget())));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        MethodInterceptor interceptor = (MethodInterceptor) own;
        Method method = invocation.getMethod();
        Object target = Objects.requireNonNull(invocation.getThis());
        boolean lacksOwnLookup = needsOwnLookup(method, target);
        if (lacksOwnLookup && !changesCaches(method, target)) {
            return interceptor.invoke(invocation);
        }
        try {
            return guard(invokerOf(invocation), target, method, invocation.getArguments(), locking -> {
                if (lacksOwnLookup) {
                    Objects.requireNonNull(Objects.requireNonNull(InvocationScope.current())
                                    .writes())
                            .expectSpringsLookup();
                }
                return handle(interceptor, invocation, locking);
            });
        } catch (ThrowableWrapper e) {
            throw e.getOriginal();
        }
    }

    /** Wraps what the method throws, and checked exceptions, but not the interceptor's own failures. */
    static @Nullable Object handle(
            MethodInterceptor interceptor, MethodInvocation invocation, CacheOperationInvoker locking) {
        AtomicReference<@Nullable Throwable> ofMethod = new AtomicReference<>();
        try {
            return interceptor.invoke(new Proceeding(invocation, () -> {
                try {
                    return locking.invoke();
                } catch (ThrowableWrapper e) {
                    ofMethod.set(e.getOriginal());
                    throw e;
                }
            }));
        } catch (Throwable e) {
            throw e instanceof RuntimeException own && !own.equals(ofMethod.get()) ? own : new ThrowableWrapper(e);
        }
    }

    /** An invocation that proceeds through an invoker. */
    private record Proceeding(MethodInvocation invocation, CacheOperationInvoker invoker) implements MethodInvocation {
        @Override
        public @Nullable Object proceed() throws Throwable {
            try {
                return invoker.invoke();
            } catch (ThrowableWrapper e) {
                throw e.getOriginal();
            }
        }

        @Override
        public Method getMethod() {
            return invocation.getMethod();
        }

        @Override
        public Object[] getArguments() {
            return invocation.getArguments();
        }

        @Override
        public @Nullable Object getThis() {
            return invocation.getThis();
        }

        @Override
        public AccessibleObject getStaticPart() {
            return invocation.getStaticPart();
        }
    }
}
