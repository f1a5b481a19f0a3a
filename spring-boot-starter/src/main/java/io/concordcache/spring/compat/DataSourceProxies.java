package io.concordcache.spring.compat;

import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.raft.jdbc.DriverConnections;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Creates proxies of data sources whose connections are observed. Loaded only with Hibernate. */
public final class DataSourceProxies {
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    private DataSourceProxies() {}

    /**
     * Returns a proxy of the data source's own class if that allows one, and otherwise of its interfaces.
     *
     * @param declared the type that the data source's users expect
     * @return null if no proxy can have that type
     */
    public static @Nullable DataSource of(DataSource source, Class<?> declared, ApplicationObserver observer) {
        ProxyFactory factory = new ProxyFactory(source);
        factory.addAdvice(new Observing(source, observer));
        ClassLoader own = source.getClass().getClassLoader();
        // That of a container's data source does not see Spring.
        boolean seesSpring = own != null && ClassUtils.isVisible(Advised.class, own);
        ClassLoader loader = seesSpring ? own : Advised.class.getClassLoader();
        if (!ClassUtils.isVisible(source.getClass(), loader)) {
            factory.setInterfaces(ClassUtils.getAllInterfacesForClass(source.getClass(), loader));
        }
        if (seesSpring && allowsSubclass(ClassUtils.getUserClass(source))) {
            try {
                factory.setProxyTargetClass(true);
                return (DataSource) factory.getProxy(loader);
            } catch (AopConfigException _) {
                factory.setProxyTargetClass(false); // it is sealed, or has only private constructors
            }
        }
        return needsClass(declared) ? null : (DataSource) factory.getProxy(loader);
    }

    /** Returns whether a data source of this declared type is certain to remain unobserved. */
    public static boolean isUnobservable(Class<?> declared) {
        return needsClass(declared)
                && !allowsSubclass(declared)
                && !DelegatingDataSource.class.isAssignableFrom(declared);
    }

    private static boolean needsClass(Class<?> declared) {
        return !declared.isInterface() && DataSource.class.isAssignableFrom(declared);
    }

    /** A final method would run on the proxy, whose fields are null. */
    private static boolean allowsSubclass(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && Stream.of(type.getMethods())
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .noneMatch(method ->
                                Modifier.isFinal(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()));
    }

    /** Returns null unless the data source is such a proxy. */
    public static @Nullable ApplicationObserver observerOf(DataSource source) {
        if (source instanceof Advised proxy) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor.getAdvice() instanceof Observing own) {
                    return own.observer;
                }
            }
        }
        return null;
    }

    private static final class Observing implements MethodInterceptor {
        private final DataSource target;
        private final ApplicationObserver observer;

        /** Spring Boot reads this private field of Hikari for its metrics and checkpoints. Null once the proxy has its value. */
        private volatile @Nullable Field pool;

        /** Guarded by this. */
        private @Nullable Connection single;

        Observing(DataSource target, ApplicationObserver observer) {
            this.target = target;
            this.observer = observer;
            Field found = ReflectionUtils.findField(target.getClass(), "pool");
            pool = found != null && found.getDeclaringClass().getName().equals(HIKARI) && found.trySetAccessible()
                    ? found
                    : null;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // one object
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            Object proxy = ((ProxyMethodInvocation) invocation).getProxy();
            Object[] arguments = invocation.getArguments();
            // A data source recognizes only its own connections, as in shouldClose and evictConnection.
            if (arguments.length > 0 && arguments[0] instanceof DriverConnections.Observed observed) {
                arguments[0] = observed.observedConnection();
            }
            Object result = invocation.proceed();
            sharePoolWith(proxy);
            if (result instanceof Connection connection
                    && observer.isActive()
                    && invocation.getMethod().getReturnType().isInterface()) {
                return target instanceof SmartDataSource smart && !smart.shouldClose(connection)
                        ? observeSingle(connection)
                        : observer.connections().observe(connection);
            }
            boolean isUnwrapped = result == target
                    && arguments.length == 1
                    && arguments[0] instanceof Class<?> wanted
                    && wanted.isInstance(proxy);
            return isUnwrapped ? proxy : result;
        }

        /** A transaction can span several loans of such a connection, so they need one proxy. */
        @SuppressWarnings("ReferenceEquality") // one connection
        private synchronized Connection observeSingle(Connection connection) {
            Connection known = single;
            if (!(known instanceof DriverConnections.Observed observed)
                    || observed.observedConnection() != connection) {
                known = observer.connections().observeSingle(connection);
                single = known;
            }
            return known;
        }

        private void sharePoolWith(Object proxy) {
            Field field = pool;
            if (field != null && field.getDeclaringClass().isInstance(proxy)) {
                Object started = ReflectionUtils.getField(field, target);
                if (started != null) {
                    ReflectionUtils.setField(field, proxy, started);
                    pool = null;
                }
            }
        }
    }
}
