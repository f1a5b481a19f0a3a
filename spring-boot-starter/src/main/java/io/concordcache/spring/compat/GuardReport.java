package io.concordcache.spring.compat;

import io.concordcache.jcache.ConcordCacheManager;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AbstractGenericPointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.cache.interceptor.AbstractCacheInvoker;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheProxyFactoryBean;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;

/** Warns once of each guard that cannot be installed. Silent until Spring's caches are known to use Concord. Thread-safe. */
public final class GuardReport {
    private static final Logger LOG = LoggerFactory.getLogger(GuardReport.class);

    private static final String UNGUARDED =
            " a slow load can overwrite an eviction, a crash after a commit can leave an old value, and an outage fails cached methods. ";

    private static final String UNLOCKED =
            " outside a transaction an exception, an outage or a crash can leave an old value after a put or an eviction. ";

    /** Weak, because a child context may close. */
    private final Set<Object> exempt = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Set<String> checkedCaches = ConcurrentHashMap.newKeySet();
    private volatile boolean hasOtherInterceptor;

    // Guarded by this.
    private final Set<String> problems = new LinkedHashSet<>();
    private boolean usesConcord;

    /** Creates the report of one application. */
    public GuardReport() {}

    /**
     * Returns whether the caller's put in a transaction comes from an interceptor that is not a {@link Guard}. Unless one is known, only the first such put of
     * each cache is checked, to find an interceptor that is not a bean.
     */
    public boolean isOtherInterceptorsPut(String cache) {
        if (!hasOtherInterceptor && !checkedCaches.contains(cache)) {
            if (AnnotationPuts.isCalledBySpring()) {
                reportHiddenInterceptor("the cache '" + cache + "'");
            }
            checkedCaches.add(cache);
        }
        return hasOtherInterceptor && AnnotationPuts.isCalledBySpring();
    }

    private void reportHiddenInterceptor(String place) {
        hasOtherInterceptor = true;
        add("Concord cannot guard the interceptor of " + place + ", so" + UNGUARDED + "Make the interceptor a bean");
    }

    /** Inspects the existing singletons, including those that no post-processor of Concord has seen. Creates none. */
    public void inspectAll(SingletonBeanRegistry beans, Consumer<CacheAspectSupport> adopt) {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && !AopUtils.isAopProxy(bean)) {
                if (bean instanceof CacheAspectSupport own
                        && !(bean instanceof Guard)
                        && !WovenAspects.isRedirected(bean)) {
                    adopt.accept(own);
                }
                inspect(bean, name);
            }
        }
        for (String name : beans.getSingletonNames()) {
            if (!hasOtherInterceptor
                    && beans.getSingleton(name) instanceof Advised proxy
                    && Stream.of(proxy.getAdvisors())
                            .filter(advisor -> advisor instanceof AbstractGenericPointcutAdvisor)
                            .map(Advisor::getAdvice)
                            .anyMatch(advice -> advice instanceof AbstractCacheInvoker && !(advice instanceof Guard))) {
                reportHiddenInterceptor("the bean '" + name + "'");
            }
        }
    }

    /** Inspects a bean after any replacement. */
    public void inspect(Object bean, String name) {
        if (bean instanceof JCacheCacheManager spring && spring.getCacheManager() instanceof ConcordCacheManager) {
            activate();
        }
        boolean isInterceptor = bean instanceof AbstractCacheInvoker || bean instanceof CacheProxyFactoryBean;
        if ((isInterceptor || bean instanceof JCacheOperationSource)
                && !(bean instanceof Guard)
                && !WovenAspects.isRedirected(bean)
                && !exempt.contains(bean)) {
            boolean hasViews = ObservedResolvers.isInstalled(bean);
            if (isInterceptor && !hasViews) {
                hasOtherInterceptor = true;
            }
            add(
                    "Concord cannot guard the bean '" + name + "' ("
                            + bean.getClass().getName() + "), so" + (hasViews ? UNLOCKED : UNGUARDED)
                            + (Guard.canReplace(bean)
                                    ? "Define it in the context that has Concord's auto-configuration, and do not inject it into a post-processor"
                                    : "Use Spring's own class with @EnableCaching in proxy mode, and customize it with a CachingConfigurer"));
        }
    }

    /** Records that an interceptor or operation source is fully guarded, although it was not replaced. */
    public void exempt(Object bean) {
        exempt.add(bean);
    }

    /** Reports a missing guard: what, its consequence, and the remedy. */
    public synchronized void add(String problem) {
        if (problems.add(problem) && usesConcord) {
            LOG.warn(problem);
        }
    }

    /** Records that Spring's caches use Concord, and logs the problems so far. */
    public synchronized void activate() {
        if (!usesConcord) {
            usesConcord = true;
            problems.addAll(SpringCheck.problems());
            problems.forEach(LOG::warn);
        }
    }
}
