package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.raft.jdbc.DriverConnections;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates proxies that have all accessible interfaces of their targets, so that casts to a driver's interfaces keep working. */
final class DriverProxies {
    /** Only its loader keeps a proxy class, so that the class of a container's driver does not keep an undeployed application. */
    private static final ClassValue<WeakReference<Class<?>>> PROXY_CLASSES = new ClassValue<>() {
        @Override
        protected WeakReference<Class<?>> computeValue(Class<?> type) {
            ClassLoader own = DriverProxies.class.getClassLoader();
            // A container may load the driver above the application, or beside it.
            ClassLoader loader =
                    sees(type.getClassLoader(), DriverConnections.Observed.class) ? type.getClassLoader() : own;
            Set<Class<?>> interfaces = interfacesOf(type, loader);
            if (Connection.class.isAssignableFrom(type)) {
                interfaces.add(DriverConnections.Observed.class);
            }
            return new WeakReference<>(
                    Proxy.newProxyInstance(loader, interfaces.toArray(Class<?>[]::new), (_, _, _) -> null)
                            .getClass());
        }
    };

    private static final ClassValue<Constructor<?>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> proxyClass) {
            try {
                return proxyClass.getConstructor(InvocationHandler.class);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private DriverProxies() {}

    /** Returns the interfaces of a class that a class of the given loader can implement. */
    static Set<Class<?>> interfacesOf(Class<?> type, ClassLoader loader) {
        Set<Class<?>> interfaces = new LinkedHashSet<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            addInterfaces(each, loader, interfaces);
        }
        return interfaces;
    }

    private static void addInterfaces(Class<?> type, ClassLoader loader, Set<Class<?>> found) {
        for (Class<?> each : type.getInterfaces()) {
            if (Modifier.isPublic(each.getModifiers())
                    && !each.isSealed()
                    && each.getModule().isExported(each.getPackageName())
                    && sees(loader, each)) {
                found.add(each);
            } else {
                addInterfaces(each, loader, found);
            }
        }
    }

    private static boolean sees(@Nullable ClassLoader loader, Class<?> type) {
        try {
            return Class.forName(type.getName(), false, loader) == type;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    static Object of(Object target, InvocationHandler handler) {
        try {
            return CONSTRUCTORS
                    .get(Objects.requireNonNull(
                            PROXY_CLASSES.get(target.getClass()).get()))
                    .newInstance(handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Calls a method, and throws whatever it throws. */
    static @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Returns the call of a method of JDBC. */
    static DriverCall call(Object target, Method method, Object @Nullable [] arguments) {
        return () -> {
            try {
                return forward(target, method, arguments);
            } catch (SQLException | RuntimeException | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new UndeclaredThrowableException(e);
            }
        };
    }
}
