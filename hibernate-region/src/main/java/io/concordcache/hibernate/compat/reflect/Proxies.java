package io.concordcache.hibernate.compat.reflect;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.hibernate.service.spi.Stoppable;
import org.jspecify.annotations.Nullable;

/** Decorates Hibernate's interfaces with dynamic proxies, because their signatures differ between versions. */
public final class Proxies {
    private Proxies() {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Invocation(Object target, Method method, Object @Nullable [] arguments) {
        @Nullable
        public Object proceed() throws Throwable {
            var _ = method.trySetAccessible(); // or each call walks the stack to check its caller
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }

        public Invocation on(Object otherTarget) {
            return new Invocation(otherTarget, method, arguments);
        }
    }

    public interface Advice {
        @Nullable
        Object around(String method, Object[] arguments, Invocation invocation) throws Throwable;
    }

    private record Handler(Object target, Advice advice) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return advice.around(method.getName(), arguments, new Invocation(target, method, arguments));
        }
    }

    public static <T> T of(Class<T> type, Object target, Advice advice) {
        Class<?>[] types = target instanceof Stoppable ? new Class<?>[] {type, Stoppable.class} : new Class<?>[] {type};
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), types, new Handler(target, advice)));
    }

    public static @Nullable Object proceed(Invocation invocation, Runnable after) throws Throwable {
        try {
            return invocation.proceed();
        } finally {
            after.run();
        }
    }

    public static boolean isProxy(Object service) {
        return service instanceof Proxy && Proxy.getInvocationHandler(service) instanceof Handler;
    }

    /** Replaces the value of a field by a proxy, unless it is null. */
    public static void decorate(Member field, Object owner, Advice advice) {
        Object target = Members.get(field, owner);
        if (target != null) {
            Members.set(field, owner, of(((Field) field).getType(), target, advice));
        }
    }

    /** Returns what a proxy decorates, or the service itself if it is none. */
    public static Object targetOf(Object service) {
        return isProxy(service) ? targetOf(((Handler) Proxy.getInvocationHandler(service)).target) : service;
    }

    public static @Nullable Advice adviceOf(Object service) {
        return isProxy(service) ? ((Handler) Proxy.getInvocationHandler(service)).advice : null;
    }
}
