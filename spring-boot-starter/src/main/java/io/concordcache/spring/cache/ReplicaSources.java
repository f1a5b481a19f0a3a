package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.jdbc.PrimaryConnections;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ReplicaFinder;
import io.concordcache.raft.jdbc.ReplicaLagMeter;
import io.concordcache.raft.jdbc.ServerRole;
import io.concordcache.spring.compat.LazyConnections;
import io.concordcache.spring.compat.ObservedRoutes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Decides which connections of an application's data sources lead to read replicas. Loaded only with Spring JDBC. Thread-safe. */
final class ReplicaSources {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSources.class);
    private static final long SAMPLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Where a read goes. */
    enum Route {
        PRIMARY,
        REPLICA,

        /** To a replica that may be further behind than the declared lag. */
        BEYOND_LAG
    }

    private record Sample(Route route, long untilNanos) {}

    private final ReplicaSettings settings;
    private final ReplicaDetector unrelatedServers = ReplicaDetector.withSharedAnswers();
    private final Set<AbstractRoutingDataSource> routers = new CopyOnWriteArraySet<>();

    /** The data sources whose targets hold the same data, so that a server without writes is a replica. Other routers may select tenants. */
    private final Map<DataSource, ReplicaDetector> replicated = new ConcurrentHashMap<>();

    /** Only for the data sources that have led to a replica. */
    private final Map<DataSource, ReplicaLagMeter> meters = new ConcurrentHashMap<>();

    private final Map<DataSource, Sample> samples = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<DataSource, Sample>build()
            .asMap();

    /** The data sources below Spring's proxies; null once the application has started. */
    private volatile @Nullable Set<DataSource> pools = new CopyOnWriteArraySet<>();

    /** Those that the application uses without routing, if it has several data sources or declares a lag. */
    private volatile List<DataSource> unrouted = List.of();

    /** All that may be needed to measure a replica among them. */
    private volatile List<DataSource> measured = List.of();

    private final ReplicaFinder finder;

    ReplicaSources(ReplicaSettings settings) {
        this.settings = settings;
        this.finder = new ReplicaFinder(settings.lag());
    }

    void register(DataSource source) {
        AbstractRoutingDataSource router = unwrap(source, AbstractRoutingDataSource.class);
        LazyConnectionDataSourceProxy lazy = unwrap(source, LazyConnectionDataSourceProxy.class);
        if (router != null) {
            routers.add(router);
        }
        if (lazy != null && LazyConnections.hasReadOnlyTarget(lazy)) {
            replicated.putIfAbsent(lazy, ReplicaDetector.withSharedAnswers());
        } else if (router != null && settings.isExplicit()) {
            replicated.putIfAbsent(router, ReplicaDetector.withSharedAnswers());
        } else if (router == null && pools instanceof Set<DataSource> starting) {
            starting.add(poolOf(source));
        }
    }

    /** Shows each detector its primary, which an instance that only reads would never use. Blocks. */
    void findPrimaries() {
        replicated.forEach((source, detector) -> {
            try (Connection connection = source.getConnection()) {
                // Fetched here, so that an unavailable database costs one timeout.
                var _ = detector.isReplica(
                        connection instanceof ConnectionProxy lazy ? lazy.getTargetConnection() : connection);
            } catch (SQLException | RuntimeException e) {
                LOG.debug("The primary database is unknown until the first write", e);
            }
        });
    }

    /** Looks for a replica that the application uses without routing, if it has several data sources or declares a lag. Blocks. */
    void findUnroutedReplica(ConfigurableBeanFactory beans) {
        Set<DataSource> all = Objects.requireNonNullElse(pools, Set.of());
        pools = null;
        boolean hasRouting = !routers.isEmpty() || !replicated.isEmpty();
        if (!settings.lag().isPositive() || !(hasRouting || all.size() > 1 || settings.isExplicit())) {
            return;
        }
        measured = Stream.concat(all.stream(), replicated.keySet().stream()).toList();
        unrouted = all.stream()
                .filter(pool -> !hasRouting || !isOnlyRoutedTo(pool, beans))
                .toList();
        finder.askNow(unrouted);
        if (hasUnroutedReplica()) {
            var _ = mayUnroutedReplicaBeBeyondLag(System.nanoTime()); // starts the measurement
        }
    }

    /** Returns whether Spring has given the pool's beans to other data sources, and to no bean that may read from it. */
    private boolean isOnlyRoutedTo(DataSource pool, ConfigurableBeanFactory beans) {
        List<@Nullable Object> users = Stream.of(beans.getSingletonNames())
                .filter(name -> beans.getSingleton(name) instanceof DataSource source
                        && detectorOf(source) == null
                        && poolOf(source).equals(pool))
                .flatMap(name -> Stream.of(beans.getDependentBeans(name)))
                .<@Nullable Object>map(beans::getSingleton)
                .toList();
        return users.stream().anyMatch(user -> user instanceof DataSource)
                && users.stream().allMatch(user -> user instanceof DataSource || isInfrastructure(user));
    }

    /** Spring Boot's health checks and metrics take all data sources, and a transaction's reads are seen. */
    private static boolean isInfrastructure(@Nullable Object bean) {
        return bean instanceof TransactionManager
                || (bean != null && bean.getClass().getName().startsWith("org.springframework.boot."));
    }

    /** The answer can change, because a pool may be down at first, or fall back to the primary while its replica is. */
    boolean hasUnroutedReplica() {
        List<DataSource> candidates = unrouted;
        return !candidates.isEmpty() && finder.mayReportReplica(candidates, settings.isExplicit());
    }

    /** See {@link ReplicaFinder#mayBeBeyondLag}. */
    boolean mayUnroutedReplicaBeBeyondLag(long beganNanos) {
        return finder.mayBeBeyondLag(measured, beganNanos);
    }

    private static DataSource poolOf(DataSource source) {
        DataSource plain = Objects.requireNonNull(withoutProxy(source));
        return plain instanceof DelegatingDataSource outer && outer.getTargetDataSource() instanceof DataSource target
                ? poolOf(target)
                : plain;
    }

    /** Classifies a connection of the calling thread. */
    ServerRole roleOf(@Nullable DataSource source, Connection connection, ProbePoint point) {
        ReplicaDetector detector = source == null || replicated.isEmpty() ? null : detectorOf(source);
        if (detector == null) {
            return unrelatedServers.reportedRole(connection, point);
        }
        boolean mayWrite = TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        return mayWrite ? detector.role(connection, point) : detector.roleWhenReadOnly(connection, point);
    }

    private @Nullable ReplicaDetector detectorOf(DataSource source) {
        DataSource lazy = unwrap(source, LazyConnectionDataSourceProxy.class);
        DataSource key =
                lazy != null && replicated.containsKey(lazy) ? lazy : unwrap(source, AbstractRoutingDataSource.class);
        return key == null ? null : replicated.get(key);
    }

    /** Checks a connection that may lead to a replica. See {@link ReplicaLagMeter#check}. */
    boolean mayBeBeyondLag(@Nullable DataSource source, Connection connection, ProbePoint point) {
        return source != null
                && unrelatedServers.reportedRole(connection, point) == ServerRole.REPLICA
                && !meterOf(source).check(connection, point).allowsCaching();
    }

    private ReplicaLagMeter meterOf(DataSource source) {
        return meters.computeIfAbsent(
                Objects.requireNonNull(withoutProxy(source)),
                plain -> new ReplicaLagMeter(
                        settings.lag(),
                        detectorOf(plain) == null
                                ? ReplicaLagMeter.Scope.ANY_DATABASE
                                : ReplicaLagMeter.Scope.ONE_DATABASE,
                        PrimaryConnections.of(plain)));
    }

    void close() {
        meters.values().forEach(ReplicaLagMeter::close);
        finder.close();
    }

    /** Makes each router tell the listener which target it selects outside a transaction. */
    void observeRouters(Consumer<Route> listener) {
        routers.forEach(router -> observe(router, router, listener));
    }

    private void observe(DataSource root, AbstractRoutingDataSource router, Consumer<Route> listener) {
        ObservedRoutes.install(router, target -> {
            if (TransactionSynchronizationManager.isActualTransactionActive() || ReplicaLagMeter.isSampling()) {
                return;
            }
            AbstractRoutingDataSource nested = unwrap(target, AbstractRoutingDataSource.class);
            if (nested != null) {
                observe(root, nested, listener);
            } else {
                listener.accept(routeTo(root, target));
            }
        });
    }

    /** Borrows a connection once a minute, or when a replica's lag is due, just before the caller does. A pool that has never answered may be a replica's. */
    private Route routeTo(DataSource root, DataSource pool) {
        Sample last = samples.get(pool);
        if (last != null && last.untilNanos - System.nanoTime() > 0) {
            return last.route;
        }
        Route route = last == null ? Route.REPLICA : last.route;
        long validNanos = SAMPLE_NANOS;
        try (Connection connection = pool.getConnection()) {
            ServerRole role = roleOf(root, connection, ProbePoint.AFTER_BEGIN);
            route = role == ServerRole.PRIMARY ? Route.PRIMARY : Route.REPLICA;
            if (role == ServerRole.REPLICA) {
                ReplicaLagMeter.Verdict verdict = meterOf(root).check(connection, ProbePoint.AFTER_BEGIN);
                route = verdict.allowsCaching() ? route : Route.BEYOND_LAG;
                validNanos = Math.min(validNanos, verdict.untilNanos() - System.nanoTime());
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("A target of a routing data source could not be inspected", e);
        }
        samples.put(pool, new Sample(route, System.nanoTime() + validNanos));
        return route;
    }

    /** The proxy that observes a router neither has its fields nor equals it. */
    private static @Nullable DataSource withoutProxy(@Nullable DataSource source) {
        return source != null && AopProxyUtils.getSingletonTarget(source) instanceof DataSource target
                ? withoutProxy(target)
                : source;
    }

    private static <T extends DataSource> @Nullable T unwrap(DataSource source, Class<T> type) {
        DataSource current = withoutProxy(source);
        while (!type.isInstance(current) && current instanceof DelegatingDataSource delegating) {
            current = withoutProxy(delegating.getTargetDataSource());
        }
        if (type.isInstance(current)) {
            return type.cast(current);
        }
        try {
            // A router would select a target to answer.
            return current != null && !(current instanceof AbstractRoutingDataSource) && current.isWrapperFor(type)
                    ? current.unwrap(type)
                    : null;
        } catch (SQLException | RuntimeException e) {
            return null;
        }
    }
}
