package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.service.ServiceRegistry;
import org.jspecify.annotations.Nullable;

/** Inspects the connections that Spring has bound to this thread, for {@code JdbcTemplate} and the like. Thread-safe. */
public final class SpringConnections {
    private record Access(Member resources, Member resource, Member lentConnection, Member handle, Member isOpen) {
        boolean isReturned(Object holder) {
            return Members.get(lentConnection, holder) == null
                    && Members.get(handle, holder) != null
                    && Boolean.FALSE.equals(Members.get(isOpen, holder));
        }

        boolean isBorrowing(Object holder) {
            Object source = Members.get(handle, holder);
            return source != null
                    && SpringCoupling.isOrmClass(source.getClass().getName())
                    && Members.get(lentConnection, holder) == null
                    && Boolean.TRUE.equals(Members.get(isOpen, holder));
        }

        Object lastUse(Object holder) {
            Object source = Members.get(handle, holder);
            if (source != null && Proxies.adviceOf(source) instanceof UseMarker known) {
                return known.lastUse;
            }
            UseMarker marker = new UseMarker();
            Proxies.decorate(handle, holder, marker);
            return marker.lastUse;
        }
    }

    private static final class UseMarker implements Proxies.Advice {
        private Object lastUse = new Object();

        @Override
        public @Nullable Object around(String method, Object[] arguments, Proxies.Invocation invocation)
                throws Throwable {
            lastUse = new Object();
            return invocation.proceed();
        }
    }

    private final @Nullable Access access;
    private final @Nullable DataSource dataSource;

    public SpringConnections(ServiceRegistry services) {
        access = find(services.requireService(ClassLoaderService.class));
        dataSource = dataSourceOf(services.getService(ConnectionProvider.class));
    }

    private static @Nullable DataSource dataSourceOf(@Nullable ConnectionProvider provider) {
        try {
            return provider != null && provider.isUnwrappableAs(DataSource.class)
                    ? provider.unwrap(DataSource.class)
                    : null;
        } catch (RuntimeException e) {
            return null; // an application's provider may not support unwrapping
        }
    }

    private static @Nullable Access find(ClassLoaderService classes) {
        Member resources = SpringCoupling.RESOURCES.find(classes);
        Member resource = SpringCoupling.RESOURCE.find(classes);
        Member lent = SpringCoupling.LENT_CONNECTION.find(classes);
        Member handle = SpringCoupling.CONNECTION_HANDLE.find(classes);
        Member isOpen = SpringCoupling.HOLDER_IS_OPEN.find(classes);
        return resources == null || resource == null || lent == null || handle == null || isOpen == null
                ? null
                : new Access(resources, resource, lent, handle, isOpen);
    }

    /** Returns whether Spring holds a connection of Hibernate's data source. Under JTA, it does so from the first use of JDBC. */
    public boolean isBound() {
        return access != null
                && (dataSource == null ? holders(access).findAny().isPresent() : ownHolder(access) != null);
    }

    /** Returns whether Spring manages the connection and has got it back, so that its next use will be noticed. */
    public boolean isReturned() {
        Access spring = access;
        return spring != null
                && holders(spring).findAny().isPresent()
                && holders(spring).allMatch(spring::isReturned);
    }

    /** Returns whether Spring is asking for the connection now: it has counted the request, and has no connection yet. */
    boolean isBorrowing() {
        Access spring = access;
        return spring != null && holders(spring).anyMatch(spring::isBorrowing);
    }

    /** Returns a value that changes whenever Spring lends the connection; empty if it holds none. Under JTA, it does not ask the session. */
    public List<Object> lastUse() {
        Access spring = access;
        return spring != null && isBound()
                ? holders(spring).map(spring::lastUse).toList()
                : List.of();
    }

    private @Nullable Object ownHolder(Access spring) {
        return dataSource == null
                ? null
                : Members.get(spring.resource, spring.resource.getDeclaringClass(), dataSource);
    }

    /** The transaction manager may know the data source through another wrapper than Hibernate does. */
    private Stream<?> holders(Access spring) {
        Object own = ownHolder(spring);
        Map<?, ?> all =
                (Map<?, ?>) Objects.requireNonNull(Members.get(spring.resources, spring.resources.getDeclaringClass()));
        Stream<?> candidates = own == null ? all.values().stream() : Stream.of(own);
        return candidates.filter(spring.lentConnection.getDeclaringClass()::isInstance);
    }
}
