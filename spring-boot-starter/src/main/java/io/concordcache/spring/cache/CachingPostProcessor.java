package io.concordcache.spring.cache;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.node.DetachedContext;
import io.concordcache.spring.compat.Guard;
import io.concordcache.spring.compat.GuardReport;
import io.concordcache.spring.compat.ObservedResolvers;
import io.concordcache.spring.compat.WovenAspects;
import io.concordcache.transactions.TieredPools;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AbstractBeanFactoryPointcutAdvisor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.BeanFactoryJCacheOperationSourceAdvisor;
import org.springframework.cache.jcache.interceptor.DefaultJCacheOperationSource;
import org.springframework.cache.jcache.interceptor.JCacheAspectSupport;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/**
 * Replaces Spring's JCache manager and its cache interceptors with subclasses, after Spring Boot and the application
 * have configured them. The application's own subclasses, and the interceptors of child contexts, get a guard in front of them or are reported. Thread-safe.
 */
public final class CachingPostProcessor
        implements BeanPostProcessor,
                PriorityOrdered,
                SmartInitializingSingleton,
                ApplicationListener<ApplicationContextEvent> {
    /** The threads of each tier that wait for the store on behalf of event loops; further calls queue. */
    private static final int MAX_THREADS = 64;

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    private final ConfigurableBeanFactory beans;
    private final ErrorPolicy errors;
    private final GuardReport guards = new GuardReport();
    private final TransactionTracker transactions;
    private final ResultTypeRegistry resultTypes = new ResultTypeRegistry();
    private final Map<String, SpringCacheManager> managers = new ConcurrentHashMap<>();

    /** Never shut down: calls after shutdown fail on the closed manager, and idle threads exit. */
    private final TieredPools pools;

    private final Collaborators collaborators;

    /** The interceptors that Concord could not replace, with their guards. */
    private final Map<CacheAspectSupport, DelegatingCacheInterceptor> adopted = new ConcurrentHashMap<>();

    /** For each new guard of an aspect, declares the result types of a class. Woven beans have no advisor that would show them. */
    private final Queue<Consumer<Class<?>>> wovenDeclarations = new ConcurrentLinkedQueue<>();

    private volatile Supplier<CacheErrorHandler> springHandler = SimpleCacheErrorHandler::new;
    private volatile Supplier<CacheErrorHandler> jcacheHandler = SimpleCacheErrorHandler::new;

    /** @throws io.concordcache.raft.config.ConfigurationException for a wrong property */
    public CachingPostProcessor(ConfigurableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.errors = ErrorPolicy.of(environment);
        this.transactions = new TransactionTracker(environment, () -> springHandler.get(), guards);
        ThreadFactory threads = task -> {
            Thread thread = DetachedContext.thread("concord-spring", task);
            thread.setContextClassLoader(beans.getBeanClassLoader()); // methods run on it after a miss
            return thread;
        };
        this.pools = new TieredPools("asynchronous calls of Spring caches", MAX_THREADS, KEEP_ALIVE, threads);
        this.collaborators = new Collaborators(
                beans, errors, transactions, resultTypes, new WrappedCaches(transactions, pools, guards));
    }

    /** Before other post-processors, whose creation may need the interceptors. */
    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }

    @Override
    public void afterSingletonsInstantiated() {
        declareWovenMethods(beans);
        if (!managers.isEmpty()) {
            transactions.findPrimaries(beans);
        }
    }

    /** Receives the events of child contexts too, whose interceptors may use this context's caches. */
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context) {
            if (event instanceof ContextRefreshedEvent) {
                if (!beans.equals(context.getBeanFactory())) {
                    adoptChild(context.getBeanFactory());
                }
                guards.inspectAll(context.getBeanFactory(), this::adoptLate);
            } else if (event instanceof ContextClosedEvent && beans.equals(context.getBeanFactory())) {
                pools.stopIdling(); // idle threads must not outlive an undeployed application
                transactions.close();
            }
        }
    }

    /** By bean name. */
    Map<String, SpringCacheManager> managers() {
        return managers;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Object used = Guard.canReplace(bean)
                ? guardOf(bean, name)
                : WovenAspects.isAspect(bean) ? redirect(bean, collaborators) : bean;
        if (used instanceof CacheAspectSupport interceptor) {
            springHandler = interceptor::getErrorHandler;
        } else if (used instanceof JCacheAspectSupport interceptor) {
            jcacheHandler = interceptor::getErrorHandler;
        }
        if (WovenAspects.isRedirected(used)) {
            return used;
        }
        if (used instanceof CacheAspectSupport own && !(used instanceof Guard)) {
            adopted.put(own, new DelegatingCacheInterceptor(own, collaborators)); // it is inspected after its advisor
        } else if (!(used instanceof JCacheInterceptor)) {
            guards.inspect(used, name);
        }
        if (used instanceof BeanFactoryCacheOperationSourceAdvisor advisor
                && advisor.getAdvice() instanceof CacheInterceptor own
                && adopted.get(own) instanceof DelegatingCacheInterceptor guard
                && ObservedResolvers.isInstalled(own)) {
            advisor.setAdvice(guard);
            guards.exempt(own);
        }
        if (used instanceof BeanFactoryJCacheOperationSourceAdvisor advisor
                && advisor.getAdvice() instanceof JCacheInterceptor own
                && !(own instanceof Guard)) {
            advisor.setAdvice(new DelegatingJCacheInterceptor(own, collaborators));
            guards.exempt(own);
        }
        transactions.observe(used);
        return used;
    }

    private Object redirect(Object aspect, Collaborators ofContext) {
        return WovenAspects.redirect(aspect, used -> {
            transactions.ignoreDeclarations();
            if (used instanceof CacheAspectSupport spring) {
                GuardedCacheInterceptor guard = new GuardedCacheInterceptor(spring, ofContext);
                wovenDeclarations.add(guard::declareResultTypes);
                return guard;
            }
            GuardedJCacheInterceptor guard =
                    new GuardedJCacheInterceptor((JCacheAspectSupport) used, transactions, resultTypes);
            guard.afterPropertiesSet();
            wovenDeclarations.add(guard::declareResultTypes);
            return guard;
        });
    }

    private void declareWovenMethods(SingletonBeanRegistry context) {
        while (wovenDeclarations.poll() instanceof Consumer<Class<?>> declare) {
            Stream.of(context.getSingletonNames())
                    .map(context::getSingleton)
                    .filter(Objects::nonNull)
                    .map(AopProxyUtils::ultimateTargetClass)
                    .forEach(declare);
        }
    }

    private void adoptAspect(Object aspect, ConfigurableListableBeanFactory child) {
        if (aspect instanceof JCacheAspectSupport jcache) {
            guardSource(jcache, child);
        }
        Object used = redirect(aspect, collaborators.in(child));
        if (used instanceof CacheAspectSupport spring) {
            spring.afterSingletonsInstantiated();
        }
        if (WovenAspects.isRedirected(used) && !WovenAspects.isRedirected(aspect)) {
            guards.exempt(aspect); // the child keeps it as a bean
        }
    }

    /** Lets the advisors of a child context call guards. No post-processor of its parent has seen its beans. */
    private void adoptChild(ConfigurableListableBeanFactory child) {
        Map<String, Object> singletons = new LinkedHashMap<>();
        Stream.of(child.getSingletonNames()).forEach(name -> singletons.computeIfAbsent(name, child::getSingleton));
        boolean hasGuards = false;
        for (Object bean : singletons.values()) {
            if (bean instanceof AbstractBeanFactoryPointcutAdvisor advisor
                    && (bean instanceof BeanFactoryCacheOperationSourceAdvisor
                            || bean instanceof BeanFactoryJCacheOperationSourceAdvisor)
                    && delegatingTo(advisor.getAdvice(), child) instanceof Advice guard) {
                guards.exempt(advisor.getAdvice());
                advisor.setAdvice(guard);
                hasGuards = true;
            } else if (WovenAspects.isAspect(bean) && !WovenAspects.isRedirected(bean)) {
                adoptAspect(bean, child);
            }
        }
        declareWovenMethods(child);
        if (hasGuards) { // the additional advisor also makes a proxy forget its chains of interceptors
            BeanPostProcessor capture = new ResultCapturePostProcessor();
            singletons.forEach((name, bean) -> capture.postProcessAfterInitialization(bean, name));
        }
    }

    /** Returns null if the interceptor of a child context needs no guard, or cannot have one. */
    private @Nullable Advice delegatingTo(Advice advice, ConfigurableListableBeanFactory child) {
        if (advice instanceof Guard) {
            return null;
        }
        if (advice instanceof CacheInterceptor own) {
            Advice guard = new DelegatingCacheInterceptor(own, collaborators.in(child));
            return ObservedResolvers.isInstalled(own) ? guard : null;
        }
        if (advice instanceof JCacheInterceptor own) {
            guardSource(own, child);
            return new DelegatingJCacheInterceptor(own, collaborators);
        }
        return null;
    }

    private void guardSource(JCacheAspectSupport own, ConfigurableListableBeanFactory child) {
        if (own.getCacheOperationSource() instanceof DefaultJCacheOperationSource source && Guard.canReplace(source)) {
            GuardedJCacheOperationSource guarded = new GuardedJCacheOperationSource(
                    source, child, errors.with(own::getErrorHandler), collaborators.wrapped());
            guarded.afterSingletonsInstantiated();
            own.setCacheOperationSource(guarded);
            guards.exempt(source);
        }
    }

    /** An interceptor of a child context is not retained. */
    private void adoptLate(CacheAspectSupport own) {
        if (!ObservedResolvers.isInstalled(own)) {
            var _ = new DelegatingCacheInterceptor(own, collaborators);
        }
    }

    private Object guardOf(Object bean, String name) {
        if (bean instanceof JCacheCacheManager original
                && original.getCacheManager() instanceof ConcordCacheManager concord) {
            SpringCacheManager manager = new SpringCacheManager(
                    original,
                    concord,
                    beans.getBeanProvider(CacheSetup.class).getIfAvailable(),
                    transactions,
                    pools,
                    () -> resultTypes.cacheNames(name));
            managers.put(name, manager);
            transactions.expectLoads();
            resultTypes.addManager(name, concord);
            transactions.coordinator().register(concord);
            return manager;
        }
        if (bean instanceof CacheInterceptor original) {
            return new GuardedCacheInterceptor(original, collaborators);
        }
        if (bean instanceof DefaultJCacheOperationSource original) {
            return new GuardedJCacheOperationSource(
                    original, beans, errors.with(() -> jcacheHandler.get()), collaborators.wrapped());
        }
        return bean instanceof JCacheInterceptor original
                ? new GuardedJCacheInterceptor(original, transactions, resultTypes)
                : bean;
    }
}
