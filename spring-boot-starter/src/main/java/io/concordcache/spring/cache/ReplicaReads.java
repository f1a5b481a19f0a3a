package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ServerRole;
import io.concordcache.raft.jdbc.StreamingState;
import io.concordcache.spring.compat.BoundConnection;
import io.concordcache.transactions.SourceLag;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records when threads read from a replica, so that their loads can be backdated. Loaded only with Spring JDBC. Thread-safe. */
final class ReplicaReads {
    private final Duration lag;
    private final ReplicaSources sources;

    /** The server that each of Spring's resource holders has used. A persistence context keeps a replica's data beyond its transaction. */
    private final Map<Object, ServerRole> holders = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, ServerRole>build()
            .asMap();

    @SuppressWarnings("ThreadLocalUsage") // one for each application
    private final ThreadLocal<@Nullable Long> lastOnThreadNanos = new ThreadLocal<>();

    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());

    /** No transaction is inspected in an application without cached methods. */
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

    void findPrimaries() {
        sources.findPrimaries();
    }

    /** Announces cached methods, whose first call may come while a result is open. */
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
            // A persistence context may have another connection by now, unlike an outer transaction that is reading a
            // result.
            for (Object holder :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                if (holders.get(holder) == ServerRole.PRIMARY && !isStreaming(holder)) {
                    holders.remove(holder);
                }
            }
            inspect(own, ProbePoint.AFTER_BEGIN);
        }
    }

    private static boolean isStreaming(Object holder) {
        return BoundConnection.all().stream()
                .anyMatch(bound -> bound.holder().equals(holder)
                        && StreamingState.of(bound.connection()) == StreamingState.STREAMING);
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
            if (holders.getOrDefault(bound.holder(), ServerRole.UNKNOWN) == ServerRole.UNKNOWN) {
                holders.put(
                        bound.holder(),
                        sources.roleOf(
                                bound.source(),
                                bound.connection(),
                                bound.holder().equals(own) ? point : ProbePoint.ANY_TIME));
            }
        }
        if (TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(holder -> holders.getOrDefault(holder, ServerRole.PRIMARY) != ServerRole.PRIMARY)) {
            recordRead();
        }
    }

    private void recordRead() {
        long now = System.nanoTime();
        lastOnThreadNanos.set(now);
        lastNanos.updateAndGet(last -> now - last > 0 ? now : last);
    }

    /** The {@link SourceLag} of a method that computes its result on the calling thread. */
    Supplier<Duration> watchThread(long beganNanos) {
        Thread caller = Thread.currentThread();
        Supplier<Duration> elsewhere = watchAllThreads(beganNanos);
        return () -> {
            if (!Thread.currentThread().equals(caller)) {
                return elsewhere.get();
            }
            inspect();
            return lagSince(beganNanos, lastOnThreadNanos.get());
        };
    }

    /** The {@link SourceLag} of an asynchronous method, which any read in the application may belong to. */
    Supplier<Duration> watchAllThreads(long beganNanos) {
        hasLoads = true;
        sources.observeRouters(this::recordRead);
        inspect();
        return () -> {
            inspect();
            return lagSince(beganNanos, lastNanos.get());
        };
    }

    private Duration lagSince(long beganNanos, @Nullable Long readNanos) {
        return readNanos != null && readNanos - beganNanos >= 0 ? lag : Duration.ZERO;
    }
}
