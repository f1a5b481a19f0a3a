package io.concordcache.spring.compat;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AbstractGenericPointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.AbstractCacheInvoker;
import org.springframework.cache.interceptor.CacheProxyFactoryBean;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;

/** Warns once of each guard that cannot be installed. Silent until Spring's caches are known to use Concord. Thread-safe. */
public final class GuardReport {
    private static final Logger LOG = LoggerFactory.getLogger(GuardReport.class);

    private static final String UNGUARDED =
            " a slow load can overwrite an eviction, a crash after a commit can leave an old value, and an outage fails cached methods. ";

    private final Set<Class<?>> reportedCaches = ConcurrentHashMap.newKeySet();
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
    public void inspectAll(SingletonBeanRegistry beans) {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && !AopUtils.isAopProxy(bean)) {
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
        boolean isManager =
                bean instanceof JCacheCacheManager spring && spring.getCacheManager() instanceof ConcordCacheManager;
        if (isManager) {
            activate();
        }
        if (bean instanceof Guard) {
            return;
        }
        boolean isInterceptor = bean instanceof AbstractCacheInvoker || bean instanceof CacheProxyFactoryBean;
        if (isInterceptor) {
            hasOtherInterceptor = true;
        }
        if (isManager || isInterceptor || bean instanceof JCacheOperationSource) {
            add(
                    "Concord cannot guard the bean '" + name + "' ("
                            + bean.getClass().getName() + "), so" + UNGUARDED
                            + (Guard.canReplace(bean)
                                    ? "Define it in the context that has Concord's auto-configuration, and do not inject it into a post-processor"
                                    : "Use Spring's own class with @EnableCaching in proxy mode, and customize it with a CachingConfigurer"));
        }
    }

    /** Inspects a cache that an annotation uses without a guard. It may be another provider's. */
    public void inspectUnguarded(Cache cache) {
        if (!reportedCaches.contains(cache.getClass()) && isOnConcord(cache)) {
            activate();
            if (reportedCaches.add(cache.getClass())) {
                add(
                        "Concord cannot guard the cache '" + cache.getName() + "' behind "
                                + cache.getClass().getName() + ", so" + UNGUARDED
                                + "Let the annotations use the caches of a JCacheCacheManager bean, without a decorator or a resolver factory");
            }
        }
    }

    private static boolean isOnConcord(Cache cache) {
        try {
            return cache.getNativeCache() instanceof ConcordCache;
        } catch (RuntimeException e) {
            return false; // the application's own cache need not implement it
        }
    }

    /** Reports a missing guard: what, its consequence, and the remedy. */
    public synchronized void add(String problem) {
        if (problems.add(problem) && usesConcord) {
            LOG.warn(problem);
        }
    }

    private synchronized void activate() {
        if (!usesConcord) {
            usesConcord = true;
            problems.addAll(SpringCheck.problems());
            problems.forEach(LOG::warn);
        }
    }
}
