package io.concordcache.hibernate.compat.connection;

import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the code that a pool runs on a connection before it lends it: the hooks of Agroal, Druid, Tomcat and c3p0. */
final class PoolHooks {
    private PoolHooks() {}

    /** Returns the names of the hooks' classes. */
    static Stream<String> classesOf(Object pool) {
        return Stream.of(
                        classesIn(property(pool, "getPoolInterceptors")),
                        classesIn(property(pool, "getProxyFilters")),
                        namesIn(property(pool, "getJdbcInterceptors")),
                        namesIn(property(
                                property(pool, "getConnectionPoolDataSource"), "getConnectionCustomizerClassName")))
                .flatMap(names -> names);
    }

    private static Stream<String> classesIn(@Nullable Object hooks) {
        return hooks instanceof Collection<?> all
                ? all.stream().map(hook -> hook.getClass().getName())
                : Stream.empty();
    }

    /** Reads a list such as {@code a.B(x=1);C}. A name without a package is one of Tomcat's own. */
    private static Stream<String> namesIn(@Nullable Object hooks) {
        return hooks instanceof String list
                ? Stream.of(list.split(";"))
                        .map(hook -> hook.replaceFirst("(?s)\\(.*", "").strip())
                        .filter(name -> name.contains("."))
                : Stream.empty();
    }

    private static @Nullable Object property(@Nullable Object owner, String getter) {
        try {
            return owner == null ? null : owner.getClass().getMethod(getter).invoke(owner);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return null; // another kind of pool
        }
    }
}
