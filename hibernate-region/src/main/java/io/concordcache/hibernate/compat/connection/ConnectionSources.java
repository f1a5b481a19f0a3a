package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.CommonDataSource;
import javax.sql.DataSource;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.service.ServiceRegistry;
import org.jspecify.annotations.Nullable;

/**
 * What is known of the code that gives a session factory its connections. A hit takes no connection, so it is right only if that code makes no choice.
 * That is known of the listed pools and drivers, and of the listed wrappers around them.
 *
 * @param unlisted the first class that may choose a database or schema; null if there is none
 * @param isRouter whether Spring's routing data source is known to choose
 * @param hasSpareConnections false if all callers get the same connection
 * @param hasSeveralPools whether a listed wrapper has several targets, such as a primary and its replica
 */
public record ConnectionSources(
        @Nullable String unlisted, boolean isRouter, boolean hasSpareConnections, boolean hasSeveralPools) {
    private static final int MAX_DEPTH = 16;
    private static final String SPRING = "org.springframework.jdbc.datasource.";
    private static final String SINGLE_CONNECTION = SPRING + "SingleConnectionDataSource";

    private static final List<String> POOLS_AND_DRIVERS = List.of(
            "com.zaxxer.hikari.",
            "org.apache.tomcat.",
            "org.apache.naming.",
            "org.apache.commons.dbcp",
            "org.apache.openejb.resource.jdbc.dbcp.",
            "org.apache.openejb.resource.jdbc.managed.",
            "com.mchange.",
            "org.vibur.",
            "com.alibaba.druid.pool.DruidDataSource",
            "io.agroal.",
            "io.quarkus.agroal.",
            "org.jboss.jca.",
            "org.jboss.as.connector.",
            "com.sun.gjc.",
            "com.ibm.ws.rsadapter.",
            "weblogic.jdbc.",
            "com.atomikos.",
            "bitronix.tm.",
            "com.arjuna.",
            "dev.snowdrop.boot.narayana.",
            "oracle.",
            "org.postgresql.",
            "com.mysql.",
            "org.mariadb.",
            "software.amazon.jdbc.",
            "com.microsoft.sqlserver.",
            "com.ibm.db2.",
            "org.h2.",
            "org.hsqldb.",
            "org.apache.derby.",
            "org.sqlite.",
            "org.firebirdsql.",
            SPRING + "DriverManagerDataSource",
            SPRING + "SimpleDriverDataSource",
            SPRING + "embedded.",
            SINGLE_CONNECTION);

    /** Each passes calls to the data sources in its fields. */
    private static final List<String> WRAPPERS = List.of(
            "io.concordcache.hibernate.ConcordDataSource",
            "io.concordcache.hibernate.compat.jdbc.DataSourceProxy",
            "io.concordcache.hibernate.compat.jdbc.",
            SPRING + "DelegatingDataSource",
            SPRING + "LazyConnectionDataSourceProxy",
            SPRING + "TransactionAwareDataSourceProxy",
            SPRING + "IsolationLevelDataSourceAdapter",
            "net.ttddyy.",
            "com.p6spy.",
            "io.opentelemetry.",
            "com.github.gavlyukovskiy.",
            "com.vladmihalcea.flexypool.",
            "com.amazonaws.xray.",
            "net.sf.log4jdbc.",
            "net.bull.javamelody.");

    /** The packages of the pools' own hooks, apart from those above. */
    private static final List<String> HOOKS = List.of("com.alibaba.druid.", "io.quarkus.");

    private static final List<String> PROVIDERS = List.of("org.hibernate.", "io.quarkus.");

    /** The advice of Spring's proxies that leaves the choice to their target. */
    private static final List<String> ADVICE =
            List.of("io.concordcache.spring.", "org.springframework.aop.interceptor.ExposeInvocationInterceptor");

    /** The methods by which a subclass can choose. */
    private static final Pattern CHOICE =
            Pattern.compile("(?:get|doGet|obtain).*(?:Connection|DataSource|Url|URL|Schema|Catalog).*");

    /** Hibernate's multi-tenancy makes its choice known, and so counts as listed. */
    public static ConnectionSources of(SessionFactoryImplementor factory) {
        ServiceRegistry services = factory.getServiceRegistry();
        ConnectionProvider provider = factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                ? null
                : services.getService(ConnectionProvider.class);
        if (provider == null) {
            return new ConnectionSources(null, false, true, false);
        }
        Class<?> type = Proxies.targetOf(provider).getClass();
        String unlisted = listedAncestor(type, PROVIDERS) == null ? type.getName() : null;
        DataSource source = dataSourceOf(provider);
        if (source == null) {
            return new ConnectionSources(unlisted, false, true, false);
        }
        ConnectionSources ofSource = of(source);
        // On PostgreSQL, a connection cannot leave its database, and the catalog shows the tables of other schemas.
        if (unlisted == null && !(factory.getJdbcServices().getDialect() instanceof PostgreSQLDialect)) {
            List<Object> wrappers = new ArrayList<>();
            unlisted = Stream.concat(
                            poolsOf(source, wrappers::add).stream().flatMap(PoolHooks::classesOf),
                            wrappers.stream().flatMap(WrapperListeners::classesOf))
                    .filter(hook ->
                            Stream.of(POOLS_AND_DRIVERS, WRAPPERS, HOOKS).noneMatch(list -> isListed(hook, list)))
                    .findFirst()
                    .orElse(null);
        }
        return new ConnectionSources(
                unlisted == null ? ofSource.unlisted : unlisted,
                isRouter(source, services),
                ofSource.hasSpareConnections,
                ofSource.hasSeveralPools);
    }

    /** Follows the wrappers of a data source. Does not recognize a router as such. */
    public static ConnectionSources of(DataSource source) {
        List<Class<?>> ends = poolsOf(source, _ -> {}).stream()
                .<Class<?>>map(Object::getClass)
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        return new ConnectionSources(
                ends.stream()
                        .filter(end -> listedAncestor(end, POOLS_AND_DRIVERS) == null)
                        .map(Class::getName)
                        .findFirst()
                        .orElse(null),
                false,
                ends.stream().noneMatch(end -> SINGLE_CONNECTION.equals(listedAncestor(end, POOLS_AND_DRIVERS))),
                ends.size() > 1);
    }

    /** Returns whether connections may lead to different rows without Hibernate's knowledge. */
    public boolean mayChoose() {
        return unlisted != null || isRouter;
    }

    private static @Nullable DataSource dataSourceOf(ConnectionProvider provider) {
        try {
            return provider.isUnwrappableAs(DataSource.class) ? provider.unwrap(DataSource.class) : null;
        } catch (RuntimeException _) {
            return null;
        }
    }

    private static boolean isRouter(DataSource source, ServiceRegistry services) {
        try {
            Class<?> routing = SpringCoupling.ROUTING_KEY.owner(services.requireService(ClassLoaderService.class));
            return routing != null && source.isWrapperFor(routing);
        } catch (SQLException | RuntimeException _) {
            return false; // a data source that wraps nothing
        }
    }

    private static Set<Object> poolsOf(DataSource source, Consumer<Object> onWrapper) {
        Set<Object> pools = Collections.newSetFromMap(new IdentityHashMap<>());
        follow(source, 0, pools, onWrapper);
        return pools;
    }

    /** Adds the objects at which the known wrappers end. */
    private static void follow(Object source, int depth, Set<Object> ends, Consumer<Object> onWrapper) {
        Object code = source instanceof Proxy ? Proxy.getInvocationHandler(source) : source;
        List<Object> targets = depth < MAX_DEPTH ? targetsOf(source, code) : List.of();
        if (targets.isEmpty()) {
            ends.add(code);
        } else {
            onWrapper.accept(code);
        }
        targets.forEach(target -> follow(target, depth + 1, ends, onWrapper));
    }

    /** @param code the object that handles the data source's calls */
    private static List<Object> targetsOf(Object source, Object code) {
        try {
            Class<?> bean = interfaceOf(source.getClass(), "io.quarkus.arc.ClientProxy");
            if (bean != null) {
                return List.of(bean.getMethod("arc_contextualInstance").invoke(source));
            }
            Class<?> advised = interfaceOf(source.getClass(), "org.springframework.aop.framework.Advised");
            if (advised != null) {
                return targetOfAdvised(source, advised);
            }
            return listedAncestor(code.getClass(), WRAPPERS) == null ? List.of() : dataSourcesIn(code);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return List.of();
        }
    }

    private static List<Object> targetOfAdvised(Object proxy, Class<?> advised) throws ReflectiveOperationException {
        Method advisors = advised.getMethod("getAdvisors");
        for (Object advisor : (Object[]) advisors.invoke(proxy)) {
            String advice = advisors.getReturnType()
                    .getComponentType()
                    .getMethod("getAdvice")
                    .invoke(advisor)
                    .getClass()
                    .getName();
            if (!isListed(advice, ADVICE) && !isListed(advice, WRAPPERS)) {
                return List.of();
            }
        }
        Method getter = advised.getMethod("getTargetSource");
        Object targets = getter.invoke(proxy);
        Class<?> type = getter.getReturnType();
        return (Boolean) type.getMethod("isStatic").invoke(targets)
                ? List.of(type.getMethod("getTarget").invoke(targets))
                : List.of();
    }

    private static List<Object> dataSourcesIn(Object wrapper) throws IllegalAccessException {
        List<Object> found = new ArrayList<>();
        for (Class<?> type = wrapper.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : isListed(type.getName(), WRAPPERS) ? type.getDeclaredFields() : new Field[0]) {
                if (!Modifier.isStatic(field.getModifiers())
                        && field.trySetAccessible()
                        && field.get(wrapper) instanceof CommonDataSource target) {
                    found.add(target);
                }
            }
        }
        return found;
    }

    private static @Nullable Class<?> interfaceOf(Class<?> type, String name) {
        return Stream.of(type.getInterfaces())
                .filter(each -> each.getName().equals(name))
                .findAny()
                .orElse(null);
    }

    /** Returns the name of the nearest listed class, or null if there is none, or a subclass of it may choose. */
    private static @Nullable String listedAncestor(Class<?> type, List<String> list) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (isListed(each.getName(), list) && !each.getName().contains("$$")) {
                return each.getName();
            }
            if (mayChoose(each)) {
                break;
            }
        }
        return null;
    }

    private static boolean mayChoose(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredMethods())
                    .anyMatch(method -> !Modifier.isPrivate(method.getModifiers())
                            && !Modifier.isStatic(method.getModifiers())
                            && CHOICE.matcher(method.getName()).matches());
        } catch (LinkageError _) {
            return true;
        }
    }

    private static boolean isListed(String name, List<String> list) {
        return list.stream().anyMatch(name::startsWith);
    }
}
