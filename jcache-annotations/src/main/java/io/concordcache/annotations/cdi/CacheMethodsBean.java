package io.concordcache.annotations.cdi;

import io.concordcache.annotations.AnnotationSettings;
import io.concordcache.annotations.CacheMethods;
import io.concordcache.annotations.Components;
import io.concordcache.annotations.Invocation;
import io.concordcache.annotations.MethodMeters;
import io.concordcache.annotations.MethodStatisticsMXBean;
import io.concordcache.annotations.RebindableInvocation;
import io.concordcache.annotations.Transactions;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.interceptor.InvocationContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/**
 * The application-scoped bean that handles the calls of annotated methods. Thread-safe.
 *
 * <p>Uses beans of these types if they exist: {@link CacheManager} (default:
 * the provider's default manager), {@link AnnotationSettings} (default: MicroProfile Config or system properties),
 * {@link Transactions} (default: JTA, if available) and {@link MethodMeters}. Key generators and resolver factories
 * named in annotations are looked up as beans, or else created with their no-argument constructors.
 */
@ApplicationScoped
public class CacheMethodsBean {
    private final @Nullable CacheMethods methods;

    /** Required for container proxies. */
    protected CacheMethodsBean() {
        methods = null;
    }

    /** Called by the container. */
    @Inject
    public CacheMethodsBean(
            @Any Instance<Object> beans,
            Instance<CacheManager> managers,
            Instance<AnnotationSettings> settings,
            Instance<MethodMeters> meters) {
        AnnotationSettings chosen = bean(beans, settings, AnnotationSettings.class, "AnnotationSettings");
        methods = new CacheMethods(
                new Beans(beans, managers),
                chosen == null ? AnnotationSettings.from(AnnotationProperties.read()) : chosen,
                bean(beans, meters, MethodMeters.class, "MethodMeters"));
    }

    private CacheMethods methods() {
        return Objects.requireNonNull(methods, "the container proxy was called without a bean instance");
    }

    /** Invokes the method, or returns its cached result. Public because the proxy may be in another class loader. */
    public @Nullable Object call(InvocationContext context) throws Exception {
        return methods()
                .call(context.getMethod(), context.getTarget(), context.getParameters(), new InterceptorChain(context));
    }

    private record InterceptorChain(InvocationContext context) implements RebindableInvocation {
        @Override
        public @Nullable Object proceed() throws Exception {
            return context.proceed();
        }

        @Override
        public void setArguments(@Nullable Object[] arguments) {
            context.setParameters(arguments);
        }
    }

    /**
     * Returns the built-in counters, keyed by {@code package.Class.method(package.Type)}; empty if statistics are
     * disabled or custom meters are used.
     */
    public Map<String, MethodStatisticsMXBean> statistics() {
        return methods().statistics();
    }

    /** See {@link CacheMethods#joinTransaction}. */
    public void joinTransaction() {
        methods().joinTransaction();
    }

    /** See {@link CacheMethods#observeCommit}. */
    public @Nullable Object observeCommit(Invocation transactional) throws Exception {
        return methods().observeCommit(transactional);
    }

    @PreDestroy
    void close() {
        methods().close();
    }

    private static <T> @Nullable T bean(Instance<Object> beans, Instance<T> found, Class<T> type, String name) {
        if (found.isAmbiguous()) {
            throw new CacheException("there are several beans of type " + name
                    + "; keep the @Default qualifier on only one, or give the method a cacheResolverFactory");
        }
        return found.isUnsatisfied() ? hiddenBean(beans, type) : found.get();
    }

    private static <T> @Nullable T hiddenBean(Instance<Object> beans, Class<T> type) {
        Instance<HiddenBeans> hidden = beans.select(HiddenBeans.class);
        return hidden.isResolvable()
                ? hidden.get().find(beans.select(BeanManager.class).get(), type)
                : null;
    }

    /** Looks components up in the container, and instantiates those that are not beans. */
    private record Beans(Instance<Object> beans, Instance<CacheManager> managers) implements Components {
        @Override
        public <T> T get(Class<T> type) {
            Instance<T> found = beans.select(type);
            if (found.isAmbiguous()) {
                throw new CacheException("there are several beans of type " + type.getName()
                        + ", which an annotation specifies; exactly one must match");
            }
            T bean = found.isUnsatisfied() ? hiddenBean(beans, type) : found.get();
            return bean == null ? construct(type) : bean;
        }

        private static <T> T construct(Class<T> type) {
            try {
                return type.getConstructor().newInstance();
            } catch (ReflectiveOperationException e) {
                throw new CacheException(
                        type.getName()
                                + ", which an annotation specifies, is not a bean and cannot be instantiated; make it a bean, or a public class with a public no-argument constructor",
                        e);
            }
        }

        @Override
        public Set<Class<?>> beanClasses() {
            Instance<HiddenBeans> hidden = beans.select(HiddenBeans.class);
            return hidden.isResolvable()
                    ? hidden.get().managedClasses()
                    : beans.select(BeanContainer.class).get().getBeans(Object.class, Any.Literal.INSTANCE).stream()
                            .<Class<?>>map(Bean::getBeanClass)
                            .filter(Objects::nonNull)
                            .collect(Collectors.toSet());
        }

        @Override
        public List<?> dataSources() {
            return DataSources.of(beans);
        }

        @Override
        public Transactions transactions() {
            Instance<Transactions> own = beans.select(Transactions.class);
            Transactions bean = own.isUnsatisfied() ? hiddenBean(beans, Transactions.class) : own.get();
            if (bean != null) {
                return bean;
            }
            return JtaPresence.hasJta() ? JtaTransactions.find(beans) : Transactions.NONE;
        }

        @Override
        public CacheManager cacheManager() {
            Instance<DefaultManagerHolder> holder = beans.select(DefaultManagerHolder.class);
            if (holder.isResolvable()) {
                return holder.get().get();
            }
            CacheManager manager = bean(beans, managers, CacheManager.class, "javax.cache.CacheManager");
            return manager == null ? ProviderSelector.provider().getCacheManager() : manager;
        }
    }
}
