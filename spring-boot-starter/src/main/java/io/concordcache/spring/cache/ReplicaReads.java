package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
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

    /** Whether each of Spring's resource holders has used a replica. A persistence context keeps such data beyond its transaction. */
    private final Map<Object, Boolean> holders = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, Boolean>build()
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

    /** Inspects a connection before the application can stream a result from it. */
    void afterBegin() {
        if (hasLoads) {
            TransactionSynchronizationManager.getResourceMap()
                    .values()
                    .forEach(holder -> holders.remove(holder, false));
            inspect();
        }
    }

    /** Records a read if the calling thread's transaction or persistence context has used a replica. */
    void inspect() {
        if (!hasLoads) {
            return;
        }
        for (BoundConnection bound : BoundConnection.all()) {
            if (!holders.containsKey(bound.holder())) {
                holders.put(bound.holder(), sources.isReplica(bound.source(), bound.connection()));
            }
        }
        if (TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(holder -> holders.getOrDefault(holder, false))) {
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
