package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.function.BiPredicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.jcache.interceptor.BeanFactoryJCacheOperationSourceAdvisor;

/**
 * Adds an innermost advice to the methods with puts or evictions, so that their result is known before the method's
 * transaction commits, and declares the result types of each bean. Has no order, so that it runs after the proxies are created.
 */
public final class ResultCapturePostProcessor implements BeanPostProcessor {
    private static final MethodInterceptor CAPTURE = invocation -> {
        InvocationScope scope = InvocationScope.current();
        return scope == null ? invocation.proceed() : scope.capture(invocation);
    };

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor instanceof BeanFactoryCacheOperationSourceAdvisor
                        && advisor.getAdvice() instanceof GuardedCacheInterceptor interceptor) {
                    addCapture(
                            proxy,
                            (method, type) ->
                                    !interceptor.lateChanges(method, type).isEmpty());
                    interceptor.declareResultTypes(AopProxyUtils.ultimateTargetClass(bean));
                } else if (advisor instanceof BeanFactoryJCacheOperationSourceAdvisor
                        && advisor.getAdvice() instanceof GuardedJCacheInterceptor interceptor) {
                    addCapture(proxy, interceptor::changesCache);
                    interceptor.declareResultTypes(AopProxyUtils.ultimateTargetClass(bean));
                }
            }
        }
        return bean;
    }

    /** Without it, a commit locks all results of a cache in place of a key that is not known. */
    private static void addCapture(Advised proxy, BiPredicate<Method, Class<?>> changesCache) {
        if (proxy.isFrozen()) {
            return;
        }
        proxy.addAdvisor(new DefaultPointcutAdvisor(
                new StaticMethodMatcherPointcut() {
                    @Override
                    public boolean matches(Method method, Class<?> targetClass) {
                        return changesCache.test(method, targetClass);
                    }
                },
                CAPTURE));
    }
}
