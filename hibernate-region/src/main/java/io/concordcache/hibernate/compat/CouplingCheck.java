package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.connection.FailureObserver;
import io.concordcache.hibernate.compat.connection.ObservedConnection;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.LinkageCheck;
import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies at startup that Hibernate, and Spring if it is present, have all that the cache relies on. Thread-safe. */
public final class CouplingCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CouplingCheck.class);
    private static final int MAX_NAMED = 5;

    /** Null until the first check. */
    private static @Nullable List<String> missing;

    private CouplingCheck() {}

    /**
     * Checks what every session factory needs. The first call warns of an untested version, and of missing members that only save time.
     *
     * @throws CacheException if correctness needs something that is missing
     */
    public static synchronized void verify() {
        if (missing == null) {
            missing = findMissing();
            if (missing.isEmpty()) {
                warn();
            }
        }
        if (!missing.isEmpty()) {
            throw unsupported(missing, "");
        }
    }

    private static List<String> findMissing() {
        List<String> found = new ArrayList<>(Coupling.missing(Coupling.Need.ALWAYS));
        if (!HibernateVersion.isAtLeast(7, 2)) {
            found.addAll(Coupling.missing(Coupling.Need.BEFORE_7_2));
        }
        found.addAll(
                Coupling.missing(HibernateVersion.isAtLeast(7, 0) ? Coupling.Need.FROM_7 : Coupling.Need.BEFORE_7));
        if (HibernateVersion.isAtLeast(7, 4)) {
            found.addAll(Coupling.missing(Coupling.Need.FROM_7_4));
        }
        if (HibernateVersion.isAtLeast(8, 0)) {
            found.addAll(Coupling.missing(Coupling.Need.FROM_8));
        }
        found.addAll(LinkageCheck.missing());
        Stream.of(ObservedConnection.class, FailureObserver.class)
                .flatMap(decorator -> Stream.of(decorator.getMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .forEach(method ->
                        found.add("a default for " + method.getDeclaringClass().getName() + "#" + method.getName()));
        return found;
    }

    private static void warn() {
        if (!HibernateVersion.isTested()) {
            LOG.warn(
                    "The second-level cache is untested with Hibernate {}. It has found all that it needs there, but cannot verify its behaviour. The supported versions are {}",
                    HibernateVersion.CURRENT,
                    HibernateVersion.SUPPORTED);
        }
        List<String> optional = Coupling.missing(Coupling.Need.SPEED);
        if (!optional.isEmpty()) {
            LOG.warn(
                    "The second-level cache needs more round trips or memory, because Hibernate {} lacks {}. The supported versions are {}",
                    HibernateVersion.CURRENT,
                    optional,
                    HibernateVersion.SUPPORTED);
        }
    }

    /** As {@link #verify}, for what the query cache needs. */
    public static void verifyQueryCache() {
        List<String> found = Coupling.missing(Coupling.Need.QUERY_CACHE);
        if (found.isEmpty() && ((Constructor<?>) Coupling.NEW_COLUMNS.member()).getParameterCount() > 2) {
            found = Coupling.missing(Coupling.Need.INDEXED_COLUMNS);
        }
        if (!found.isEmpty()) {
            throw unsupported(found, ", or disable hibernate.cache.use_query_cache");
        }
    }

    /** Warns if the application's Spring lacks something that a guard of the cache needs. */
    public static void verifySpring(ClassLoaderService classes) {
        List<String> found = SpringCoupling.missing(classes);
        if (!found.isEmpty()) {
            LOG.warn(
                    "The second-level cache cannot install all of its guards, because this version of Spring lacks or denies access to {}. Use the Spring Framework of Spring Boot 3.5 or 4",
                    String.join(", ", found));
        }
    }

    static CacheException unsupported(List<String> members, String alternative) {
        return new CacheException("Concord's second-level cache cannot run on Hibernate " + HibernateVersion.CURRENT
                + ", which lacks or denies access to "
                + members.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (members.size() > MAX_NAMED ? " and " + (members.size() - MAX_NAMED) + " more" : "")
                + ". Use a supported version (" + HibernateVersion.SUPPORTED + ")" + alternative);
    }
}
