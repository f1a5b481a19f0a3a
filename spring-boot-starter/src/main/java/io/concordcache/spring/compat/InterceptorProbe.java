package io.concordcache.spring.compat;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cache.support.NoOpCacheManager;

/** Runs one miss through Spring's interceptor, and records which of the methods that Concord overrides it calls on the caller's thread. */
@SuppressWarnings("serial") // as its superclass, whose collaborators are not serializable either
class InterceptorProbe extends CacheInterceptor {
    private final Thread caller = Thread.currentThread();
    private final List<String> steps = new ArrayList<>();
    private @Nullable Method signature;

    /** A guarded call finds its scope by its thread when Spring resolves the caches, and expects the result in the same cache object. */
    final boolean resolvesCachesFirst() throws Throwable {
        return miss(false).equals(List.of("execute", "getCaches", "method", "doPut", "put"));
    }

    final boolean passesLoaderToDoGet() throws Throwable {
        return miss(true).equals(List.of("execute", "getCaches", "doGet", "method"));
    }

    /** The lookup of a suspending function leaves the event loop because its context names another method. */
    final boolean choosesLookupByContext() throws Throwable {
        signature = CompletableFuture.class.getMethod("copy");
        return miss(false).contains("retrieve");
    }

    private List<String> miss(boolean isSynchronized) throws Throwable {
        CacheableOperation.Builder operation = new CacheableOperation.Builder();
        operation.setCacheName("probe");
        operation.setSync(isSynchronized);
        setCacheOperationSource((method, type) -> List.of(operation.build()));
        setCacheManager(new NoOpCacheManager());
        afterSingletonsInstantiated();
        Supplier<Boolean> target = () -> add("method");
        invoke(
                new ReflectiveMethodInvocation(
                        target, target, Supplier.class.getMethod("get"), new Object[0], null, List.of()) {});
        return steps;
    }

    private boolean add(String step) {
        return Thread.currentThread().equals(caller) && steps.add(step);
    }

    @Override
    protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method, Object[] args) {
        add("execute");
        return super.execute(invoker, target, method, args);
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        add("getCaches");
        return List.of(new NoOpCache("probe") {
            @Override
            public @Nullable CompletableFuture<?> retrieve(Object key) {
                add("retrieve");
                return null;
            }

            @Override
            public void put(Object key, @Nullable Object value) {
                add(AnnotationPuts.isCalledBySpring() ? "put" : "direct put");
            }
        });
    }

    @Override
    protected <T> @Nullable T doGet(Cache cache, Object key, Callable<T> valueLoader) {
        add("doGet");
        return super.doGet(cache, key, valueLoader);
    }

    @Override
    protected void doPut(Cache cache, Object key, @Nullable Object value) {
        add("doPut");
        super.doPut(cache, key, value);
    }

    @Override
    protected CacheOperationContext getOperationContext(
            CacheOperation operation, Method method, Object[] args, Object target, Class<?> targetClass) {
        return new CacheOperationContext(getCacheOperationMetadata(operation, method, targetClass), args, target) {
            @Override
            public Method getMethod() {
                return signature == null ? method : signature;
            }
        };
    }
}
