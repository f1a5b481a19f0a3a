package io.concordcache.spring.compat;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Lets a guard handle the calls of {@code @EnableCaching(mode = ASPECTJ)}. Woven methods take the aspect from a static field, which gets a
 * subclass instead. Like the aspect itself, that serves the context that has configured it last. Thread-safe.
 */
public final class WovenAspects {
    private static final Set<String> ASPECTS = Set.of(
            "org.springframework.cache.aspectj.AnnotationCacheAspect",
            "org.springframework.cache.aspectj.JCacheCacheAspect");

    private static final String EXECUTE = "execute";
    private static final String START = "afterSingletonsInstantiated";

    /** Another context calls one of these when it takes the aspect over, and may not use Concord. */
    private static final Set<String> TAKEOVERS = Set.of("setBeanFactory", "setCacheOperationSource");

    private WovenAspects() {}

    public static boolean isAspect(Object bean) {
        return ASPECTS.contains(ClassUtils.getUserClass(bean).getName());
    }

    public static boolean isRedirected(Object bean) {
        return redirectionOf(bean) instanceof Redirection redirection && redirection.guard != null;
    }

    private static @Nullable Redirection redirectionOf(Object bean) {
        return bean instanceof Factory subclass && subclass.getCallback(0) instanceof Redirection found ? found : null;
    }

    /**
     * Returns the object that takes the place of the aspect, which is the aspect itself if it cannot be redirected.
     *
     * @param guardOf gives an interceptor with the same superclass and configuration as its argument
     */
    public static synchronized Object redirect(Object aspect, UnaryOperator<Object> guardOf) {
        Object used = redirectionOf(aspect) == null ? replace(aspect) : aspect;
        if (redirectionOf(used) instanceof Redirection redirection) {
            redirection.guard = guardOf.apply(used);
        }
        return used;
    }

    private static Object replace(Object aspect) {
        try {
            Field singleton = aspect.getClass().getField("ajc$perSingletonInstance");
            Enhancer enhancer = new Enhancer();
            enhancer.setSuperclass(aspect.getClass());
            enhancer.setCallbacks(new Callback[] {new Redirection(), NoOp.INSTANCE});
            enhancer.setCallbackFilter(method -> isIntercepted(method.getName()) ? 0 : 1);
            Object subclass = enhancer.create();
            ReflectionUtils.shallowCopyFieldState(aspect, subclass);
            singleton.set(null, subclass);
            return subclass;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(WovenAspects.class).debug("The aspect cannot be replaced", e);
            return aspect;
        }
    }

    private static boolean isIntercepted(String method) {
        return method.equals(EXECUTE) || method.equals(START) || TAKEOVERS.contains(method);
    }

    private static final class Redirection implements MethodInterceptor {
        private volatile @Nullable Object guard;

        @Override
        public @Nullable Object intercept(Object aspect, Method method, Object[] arguments, MethodProxy original)
                throws Throwable {
            if (TAKEOVERS.contains(method.getName())) {
                guard = null;
            }
            Object target = guard;
            if (target == null) {
                return original.invokeSuper(aspect, arguments);
            }
            if (method.getName().equals(START)) {
                original.invokeSuper(aspect, arguments);
            }
            ReflectionUtils.makeAccessible(method);
            return ReflectionUtils.invokeMethod(method, target, arguments);
        }
    }
}
