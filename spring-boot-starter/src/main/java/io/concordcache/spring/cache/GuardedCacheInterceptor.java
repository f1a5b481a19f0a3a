package io.concordcache.spring.cache;

import io.concordcache.spring.compat.AnnotationPuts;
import io.concordcache.spring.compat.Guard;
import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.transactions.ExpectedChange.Certainty;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.util.ObjectUtils;

/** Spring's interceptor of cache annotations, which gives each an {@link InvocationCacheView}. Other caches are left alone. Thread-safe. */
@SuppressWarnings("serial") // as its superclass, whose collaborators are not serializable either
class GuardedCacheInterceptor extends CacheInterceptor implements Guard {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedCacheInterceptor.class);
    private static final Pattern RESULT = Pattern.compile("#result\\b");

    private final ErrorPolicy errors;
    private final TransactionTracker transactions;
    private final @Nullable ReactiveTransactions reactive;
    private final ResultTypeRegistry resultTypes;
    private final WrappedCaches wrapped;
    private final AsyncTypes asyncTypes = new AsyncTypes();
    private final Set<Method> warned = ConcurrentHashMap.newKeySet();

    /** Takes the place of an interceptor that is not initialized yet. */
    GuardedCacheInterceptor(CacheAspectSupport original, Collaborators collaborators) {
        this.transactions = collaborators.transactions();
        this.reactive = SpringCheck.HAS_TRANSACTIONS && EventLoops.HAS_REACTOR
                ? new ReactiveTransactions(transactions.coordinator())
                : null;
        this.resultTypes = collaborators.resultTypes();
        this.wrapped = collaborators.wrapped();
        configure(original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
        setCacheOperationSource(original.getCacheOperationSource());
        setBeanFactory(collaborators.beans());
        this.errors = collaborators.errors().with(this::getErrorHandler);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        try {
            return execute(
                    invokerOf(invocation),
                    Objects.requireNonNull(invocation.getThis()),
                    invocation.getMethod(),
                    invocation.getArguments());
        } catch (CacheOperationInvoker.ThrowableWrapper e) {
            throw e.getOriginal();
        }
    }

    /** An asynchronous method may proceed on another thread, where the aspects behind this interceptor must find the invocation too. */
    final CacheOperationInvoker invokerOf(MethodInvocation invocation) {
        return () -> {
            try {
                return asyncTypes.of(invocation.getMethod()) == null
                        ? invocation.proceed()
                        : ExposeInvocationInterceptor.INSTANCE.invoke(invocation);
            } catch (Throwable e) {
                throw new CacheOperationInvoker.ThrowableWrapper(e);
            }
        };
    }

    /** Returns whether this class's {@link #getOperationContext} changes how Spring looks for the method's result. */
    final boolean needsOwnLookup(Method method, Object target) {
        AsyncType type = asyncTypes.of(method);
        return type != null
                && (type.isSuspending() || type.lookupSignature() != null)
                && operationsOf(method, AopProxyUtils.ultimateTargetClass(target)).stream()
                        .anyMatch(CacheableOperation.class::isInstance);
    }

    final boolean changesCaches(Method method, Object target) {
        return !operationsOf(method, AopProxyUtils.ultimateTargetClass(target)).stream()
                .allMatch(CacheableOperation.class::isInstance);
    }

    private Collection<CacheOperation> operationsOf(Method method, Class<?> targetClass) {
        return Objects.requireNonNullElse(
                Objects.requireNonNull(getCacheOperationSource()).getCacheOperations(method, targetClass), List.of());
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
        InvocationWrites invocation = new InvocationWrites(asyncTypes.of(method), reactive);
        InvocationScope scope =
                new InvocationScope(transactions, method, target, invocation, new Operations(target, method, args));
        CacheOperationInvoker locking = () -> {
            scope.lockAhead();
            return invocation.invoke(() -> scope.invoke(invoker));
        };
        return invocation.complete(() -> scope.run(() -> handling.apply(locking)));
    }

    void declareResultTypes(Class<?> beanClass) {
        resultTypes.addMethods(beanClass, Objects.requireNonNull(getCacheOperationSource()));
    }

    @Override
    protected CacheOperationContext getOperationContext(
            CacheOperation operation, Method method, Object[] args, Object target, Class<?> targetClass) {
        AsyncType type =
                operation instanceof CacheableOperation cacheable && !cacheable.isSync() ? asyncTypes.of(method) : null;
        return type == null || type.lookupSignature() == null
                ? super.getOperationContext(operation, method, args, target, targetClass)
                : new ReactorLookup(getCacheOperationMetadata(operation, method, targetClass), args, target, type);
    }

    /**
     * Makes Spring look for a result as for a {@code Mono} or {@code Flux}: it chooses by the return type of {@link #getMethod}. Keys and
     * expressions see the real method, and so does the cache resolver, which runs before the fields are set.
     */
    private final class ReactorLookup extends CacheOperationContext {
        private final @Nullable Method signature;
        private final @Nullable OffloadedLookup offloaded;

        ReactorLookup(CacheOperationMetadata metadata, Object[] args, Object target, AsyncType type) {
            super(metadata, args, target);
            Collection<? extends Cache> resolved = super.getCaches();
            signature = InvocationCacheView.firstOf(resolved) == null ? null : type.lookupSignature();
            offloaded = type.isSuspending()
                    ? new OffloadedLookup(resolved, this::keyOfLookup, GuardedCacheInterceptor.this::doGet)
                    : null;
            if (offloaded != null) {
                Objects.requireNonNull(InvocationScope.current()).addLookup(offloaded);
            }
        }

        private @Nullable Object keyOfLookup() {
            return isConditionPassing(null) ? generateKey(null) : null;
        }

        @Override
        public Method getMethod() {
            return signature == null ? super.getMethod() : signature;
        }

        @Override
        protected Collection<? extends Cache> getCaches() {
            return offloaded == null ? super.getCaches() : offloaded.caches();
        }
    }

    /** Returns the puts and evictions that follow a method. */
    List<CacheOperation> lateChanges(Method method, Class<?> targetClass) {
        return operationsOf(method, targetClass).stream()
                .filter(each -> each instanceof CachePutOperation
                        || (each instanceof CacheEvictOperation evict && !evict.isBeforeInvocation()))
                .toList();
    }

    private static boolean needsResult(String expression) {
        return RESULT.matcher(expression).find();
    }

    /** The annotations of one call. */
    private final class Operations implements InvocationScope.Annotations {
        private final Object target;
        private final Method method;
        private final Object[] args;

        Operations(Object target, Method method, Object[] args) {
            this.target = target;
            this.method = method;
            this.args = args;
        }

        @Override
        public void dryRun(ChangePredictor predictor, InvocationScope.@Nullable Result result) {
            Class<?> targetClass = AopProxyUtils.ultimateTargetClass(target);
            for (CacheOperation operation : lateChanges(method, targetClass)) {
                predictor.assume(
                        operation instanceof CacheEvictOperation && needsResult(operation.getCondition())
                                ? Certainty.IF_RESULT_MATCHES
                                : Certainty.CERTAIN);
                new DryRun(getCacheOperationMetadata(operation, method, targetClass), args, target).run(result);
            }
        }

        @Override
        public boolean loads(String cache) {
            return operationsOf(method, AopProxyUtils.ultimateTargetClass(target)).stream()
                    .anyMatch(each -> each instanceof CacheableOperation
                            && (each.getCacheNames().isEmpty()
                                    || each.getCacheNames().contains(cache)));
        }
    }

    /** Evaluates an annotation without fixing its key and condition for the real change. */
    private final class DryRun extends CacheOperationContext {
        DryRun(CacheOperationMetadata metadata, Object[] args, Object target) {
            super(metadata, args, target);
        }

        void run(InvocationScope.@Nullable Result result) {
            boolean isPut = getOperation() instanceof CachePutOperation;
            Object returned = result == null ? null : result.value();
            Object value = isPut ? ObjectUtils.unwrapOptional(returned) : returned;
            if ((result != null || !needsResult(getOperation().getCondition())) && !mayApply(value)) {
                return;
            }
            if (getOperation() instanceof CacheEvictOperation evict && evict.isCacheWide()) {
                super.getCaches().forEach(Cache::clear);
                return;
            }
            Object key = result == null && needsResult(getOperation().getKey()) ? null : findKey(value);
            if (key == null && result == null) {
                warnOfUnknownKey();
            }
            Object changed = key == null ? ChangePredictor.UNKNOWN_KEY : key;
            super.getCaches().forEach(isPut ? cache -> cache.put(changed, value) : cache -> cache.evict(changed));
        }

        private boolean mayApply(@Nullable Object value) {
            try {
                return isConditionPassing(value);
            } catch (RuntimeException e) {
                LOG.debug("The condition of {} is not known yet", getOperation(), e);
                return true;
            }
        }

        /** Returns null if the method may still have to set it, like the id of a new entity. */
        private @Nullable Object findKey(@Nullable Object value) {
            try {
                return generateKey(value);
            } catch (RuntimeException e) {
                LOG.debug("The key of {} is not known yet", getOperation(), e);
                return null;
            }
        }

        private void warnOfUnknownKey() {
            if (!Objects.requireNonNull(InvocationScope.current()).isTransactional() && warned.add(getMethod())) {
                LOG.warn(
                        "The cache key of {} is not known before the method runs, so such a call removes all method results from its cache."
                                + " Take the key from an argument, or make the method @Transactional and synchronous",
                        getMethod());
            }
        }
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        return viewsOf(super.getCaches(context, resolver), context, InvocationScope.current());
    }

    final Collection<? extends Cache> viewsOf(
            Collection<? extends Cache> caches,
            CacheOperationInvocationContext<?> context,
            @Nullable InvocationScope scope) {
        Collection<? extends Cache> views = InvocationCacheView.viewsOf(
                caches,
                context.getOperation() instanceof CacheableOperation
                        ? InvocationCacheView.Kind.LOAD
                        : InvocationCacheView.Kind.CHANGE,
                errors,
                wrapped::behind,
                scope);
        if (context.getOperation() instanceof CacheEvictOperation evict) {
            InvocationCacheView.expectResultsIfResolved(views, evict.getCacheNames());
        } else {
            InvocationCacheView.declare(views, context, CachedTypes::ofResult);
        }
        return views;
    }

    @Override
    protected <T> @Nullable T doGet(Cache cache, Object key, Callable<T> valueLoader) {
        return InvocationCacheView.in(cache) != null
                ? cache.get(key, valueLoader)
                : super.doGet(cache, key, valueLoader);
    }

    @Override
    protected void doPut(Cache cache, Object key, @Nullable Object value) {
        if (InvocationCacheView.in(cache) != null) {
            super.doPut(cache, key, value);
        } else {
            AnnotationPuts.runMarked(() -> super.doPut(cache, key, value));
        }
    }
}
