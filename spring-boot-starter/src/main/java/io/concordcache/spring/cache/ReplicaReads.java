package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ServerRole;
import io.concordcache.raft.jdbc.StreamingState;
import io.concordcache.spring.cache.ReplicaSources.Route;
import io.concordcache.spring.compat.BoundConnection;
import io.concordcache.transactions.SourceLag;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records when threads read from a replica, so that their loads can be backdated. Loaded only with Spring JDBC. Thread-safe. */
final class ReplicaReads {
    /** The reference is weak, because a connection may refer to its holder. */
    private record Use(ServerRole role, WeakReference<Connection> connection, boolean isBeyondLag) {
        Route route() {
            return role == ServerRole.PRIMARY ? Route.PRIMARY : isBeyondLag ? Route.BEYOND_LAG : Route.REPLICA;
        }

        boolean isOf(BoundConnection bound) {
            return connection.refersTo(bound.connection());
        }
    }

    private final Duration lag;
    private final ReplicaSources sources;

    /** The server that each of Spring's resource holders has used. A persistence context keeps a replica's data beyond its transaction. */
    private final Map<Object, Use> holders = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, Use>build()
            .asMap();

    private final ReadTimes replicaReads = new ReadTimes();

    /** Those from a replica that may have been further behind than the declared lag. */
    private final ReadTimes readsBeyondLag = new ReadTimes();

    /** No transaction is inspected in an application without a Spring cache manager of Concord's. */
    private volatile boolean hasLoads;

    ReplicaReads(ReplicaSettings settings) {
        this.lag = settings.lag();
        this.sources = new ReplicaSources(settings);
    }

    void observe(Object bean) {
        // A proxy of a scoped or lazy bean would create its target.
        if (bean instanceof DataSource source && !AopUtils.isAopProxy(bean)) {
            sources.register(source);
        }
    }

    void findPrimaries(ConfigurableBeanFactory beans) {
        sources.findPrimaries();
        sources.findUnroutedReplica(beans);
    }

    /** Announces a cache manager. Its first load, which needs no annotation, may come too late to ask the connection that was read. */
    void expectLoads() {
        hasLoads = true;
    }

    /**
     * Inspects a connection before the application can stream a result from it.
     *
     * @param own the resource holder of the transaction, if it is known
     */
    void afterBegin(@Nullable Object own) {
        if (hasLoads) {
            for (Object holder :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                Use use = holders.get(holder);
                if (use != null && use.role == ServerRole.PRIMARY && !keepsServer(holder, use, own)) {
                    holders.remove(holder);
                }
            }
            inspect(own, ProbePoint.AFTER_BEGIN);
        }
    }

    /** A holder may use another server by now, unless it has the same connection for an outer transaction or an open result. */
    private static boolean keepsServer(Object holder, Use use, @Nullable Object own) {
        boolean isOuter = holder instanceof ConnectionHolder && own != null && !holder.equals(own);
        return BoundConnection.all().stream()
                .anyMatch(bound -> bound.holder().equals(holder)
                        && use.isOf(bound)
                        && (isOuter || StreamingState.of(bound.connection()) == StreamingState.STREAMING));
    }

    /** Precedes the commit or rollback of the transaction with this resource holder. */
    void beforeCompletion(@Nullable Object own) {
        inspect(own, ProbePoint.BEFORE_STATEMENT);
    }

    private void inspect() {
        inspect(null, ProbePoint.ANY_TIME);
    }

    /** Records a read if the calling thread's transaction or persistence context may have used a replica. The point applies to one holder. */
    private void inspect(@Nullable Object own, ProbePoint point) {
        if (!hasLoads) {
            return;
        }
        for (BoundConnection bound : BoundConnection.all()) {
            ProbePoint allowed = bound.holder().equals(own) ? point : ProbePoint.ANY_TIME;
            Use use = holders.get(bound.holder());
            if (use == null || use.role == ServerRole.UNKNOWN) {
                use = new Use(roleOf(bound, use, allowed), new WeakReference<>(bound.connection()), false);
                holders.put(bound.holder(), use);
            }
            if (use.role == ServerRole.REPLICA
                    && !use.isBeyondLag
                    && sources.mayBeBeyondLag(bound.source(), bound.connection(), allowed)) {
                holders.put(bound.holder(), new Use(use.role, use.connection, true));
            }
        }
        for (Object holder : TransactionSynchronizationManager.getResourceMap().values()) {
            if (holders.get(holder) instanceof Use use) {
                recordRead(use.route());
            }
        }
    }

    /** A server that is still unknown when its transaction ends or its connection is replaced counts as a replica from then on. */
    private ServerRole roleOf(BoundConnection bound, @Nullable Use unanswered, ProbePoint point) {
        ServerRole role = sources.roleOf(bound.source(), bound.connection(), point);
        boolean isTooLate = (unanswered != null && !unanswered.isOf(bound))
                || (role == ServerRole.UNKNOWN && point == ProbePoint.BEFORE_STATEMENT);
        return isTooLate ? ServerRole.REPLICA : role;
    }

    private void recordRead(Route route) {
        if (route == Route.BEYOND_LAG) {
            readsBeyondLag.record();
        }
        if (route != Route.PRIMARY) {
            replicaReads.record();
        }
    }

    /** Like {@link #watchThread}, for a load. Spring binds the connections of all data sources to a transaction, but outside one they cannot be seen. */
    Supplier<Duration> watchLoad(long beganNanos) {
        Supplier<Duration> seen = watchThread(beganNanos);
        return TransactionSynchronizationManager.isSynchronizationActive() ? seen : orUnseen(seen, beganNanos);
    }

    Supplier<Duration> watchAsynchronousLoad(long beganNanos) {
        return orUnseen(watchAllThreads(beganNanos), beganNanos);
    }

    private Supplier<Duration> orUnseen(Supplier<Duration> seen, long beganNanos) {
        return () -> {
            if (!sources.hasUnroutedReplica()) {
                return seen.get();
            }
            return sources.mayUnroutedReplicaBeBeyondLag(beganNanos)
                    ? SourceLag.UNBOUNDED
                    : Collections.max(List.of(lag, seen.get()));
        };
    }

    /** The {@link SourceLag} of a synchronous method, which may leave some of its reads to other threads. */
    Supplier<Duration> watchThread(long beganNanos) {
        Thread caller = Thread.currentThread();
        Supplier<Duration> elsewhere = watchAllThreads(beganNanos);
        return () -> {
            if (!Thread.currentThread().equals(caller)) {
                return elsewhere.get();
            }
            inspect();
            return lagIf(reads -> reads.hasForCallerSince(beganNanos));
        };
    }

    /** The {@link SourceLag} of an asynchronous method, which any read in the application may belong to. */
    Supplier<Duration> watchAllThreads(long beganNanos) {
        hasLoads = true;
        sources.observeRouters(this::recordRead);
        inspect();
        return () -> {
            inspect();
            return lagIf(reads -> reads.hasSince(beganNanos));
        };
    }

    private Duration lagIf(Predicate<ReadTimes> concernsLoad) {
        return concernsLoad.test(readsBeyondLag)
                ? SourceLag.UNBOUNDED
                : concernsLoad.test(replicaReads) ? lag : Duration.ZERO;
    }

    void close() {
        sources.close();
    }
}
