package io.concordcache.spring.compat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.core.SpringVersion;
import org.springframework.util.ClassUtils;

/** Verifies this package's assumptions against the Spring on the class path. Uses no bean and no database. */
public final class SpringCheck {
    /** Whether Spring's transaction support is present. */
    public static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.TransactionExecutionListener");

    /** Whether Spring JDBC is present. */
    public static final boolean HAS_JDBC =
            HAS_TRANSACTIONS && isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

    /** Whether Spring's JPA support is present. */
    public static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder")
            && isPresent("jakarta.persistence.EntityManager");

    /** Whether Hibernate is present too. */
    public static final boolean HAS_HIBERNATE = HAS_JPA && isPresent("org.hibernate.Session");

    /** Whether Spring Web and the servlet API are present. */
    public static final boolean HAS_WEB = isPresent("org.springframework.web.context.request.RequestContextHolder")
            && isPresent("jakarta.servlet.http.HttpServletRequest");

    interface Assumption {
        boolean holds() throws Throwable;
    }

    private SpringCheck() {}

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, SpringCheck.class.getClassLoader());
    }

    /** Returns a warning for each assumption that fails. */
    static List<String> problems() {
        return Stream.of(
                        check(
                                () -> new InterceptorProbe().resolvesCachesFirst(),
                                "CacheInterceptor calls execute, getCaches and doPut differently, so a slow load can overwrite an eviction"),
                        check(
                                () -> new InterceptorProbe().passesLoaderToDoGet(),
                                "CacheInterceptor does not call doGet for sync = true, so a method may run twice if its result cannot be stored"),
                        check(
                                () -> new InterceptorProbe().choosesLookupByContext(),
                                "CacheInterceptor chooses its lookup differently, so a suspending function may block an event loop"),
                        check(
                                () -> !HAS_TRANSACTIONS || TransactionProbe.namesTransactionsAfterMethods(),
                                "transactions are not named after their methods, so a @CachePut may follow the wrong transaction"),
                        check(
                                () -> !HAS_JDBC || LazyConnections.isSupported(),
                                "LazyConnectionDataSourceProxy cannot be inspected, so stale results of a read replica may be cached"),
                        check(
                                () -> !HAS_JDBC || ObservedRoutes.isSupported(),
                                "AbstractRoutingDataSource cannot be observed, so cached methods must read replicas in a transaction"))
                .flatMap(Optional::stream)
                .toList();
    }

    static Optional<String> check(Assumption assumption, String problem) {
        String cause = "";
        try {
            if (assumption.holds()) {
                return Optional.empty();
            }
        } catch (Throwable e) {
            cause = " (" + e + ")";
        }
        return Optional.of("With Spring " + SpringVersion.getVersion() + ", " + problem + cause
                + ". Upgrade Concord, or use a version of Spring Boot that it supports");
    }
}
