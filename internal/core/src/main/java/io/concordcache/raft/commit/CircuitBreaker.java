package io.concordcache.raft.commit;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fails calls at once while this node cannot reach a quorum: docs/adr/0034-outages.md. A slow call starts the probe. The breaker
 * opens when the probe has not succeeded for one operation timeout since that call began, and closes with the probe's first success.
 * Thread-safe.
 */
public final class CircuitBreaker implements AutoCloseable {
    /** How often the probe's progress is evaluated, and waiting calls check the breaker. */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final Logger LOG = Log.STORES;
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** After a longer gap between polls this process was paused, and the timeout starts again: it may have to reconnect. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Polls that must fail before the breaker opens, however short the timeout is. */
    private static final int MIN_POLLS = 4;

    /** Linearizable reads that bypass the breaker, for one suspected outage. Used by one thread. */
    public interface Probe extends AutoCloseable {
        /** Starts reads as needed, and waits at most this many nanoseconds; returns whether one has succeeded. */
        boolean await(long nanos);

        /** Returns why no read has succeeded yet, and the remedy if it is known. */
        String failure();

        @Override
        default void close() {}
    }

    private final String subject;
    private final Duration timeout;
    private final long slowNanos;
    private final @Nullable Supplier<Probe> probes;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final AtomicBoolean probing = new AtomicBoolean();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private volatile long lastSuccessNanos;
    private volatile @Nullable String outage;
    private volatile boolean closed;

    /**
     * @param shard names the added shard that the calls go to, for the log; null for any other store
     * @param probes creates a probe for each suspected outage
     */
    public CircuitBreaker(@Nullable String shard, Duration operationTimeout, Supplier<Probe> probes) {
        this(shard, operationTimeout, probes, threadPerTask(StoreThreads.daemon("concord-probe")), System::nanoTime);
    }

    CircuitBreaker(
            @Nullable String shard,
            Duration operationTimeout,
            @Nullable Supplier<Probe> probes,
            Executor executor,
            LongSupplier nanoTime) {
        this.subject = shard == null ? "The store" : "Shard '" + shard + "'";
        this.timeout = operationTimeout;
        this.slowNanos = Math.min(SLOW_NANOS, operationTimeout.toNanos() / 2);
        this.probes = probes;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.lastSuccessNanos = nanoTime.getAsLong() - slowNanos;
    }

    private static Executor threadPerTask(ThreadFactory threads) {
        return task -> threads.newThread(task).start();
    }

    /** Returns a breaker that never opens, for stores that have no quorum to lose or whose calls must not fail fast. */
    public static CircuitBreaker disabled() {
        return new CircuitBreaker(null, Duration.ZERO, null, Runnable::run, System::nanoTime);
    }

    /** As {@link CacheStore#outage}. */
    public @Nullable String outage() {
        return outage;
    }

    /** As {@link CacheStore#onOutageChange}. */
    public CacheStore.Subscription onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Throws {@link StoreUnavailableException} if the breaker is open. */
    public void check() {
        String why = outage;
        if (why != null) {
            throw new StoreUnavailableException("not done: " + why);
        }
    }

    /** Reports that a call that began at this {@link System#nanoTime} has no response yet. Does not block. */
    public void waitingSince(long beganNanos) {
        long succeeded = lastSuccessNanos;
        long since = beganNanos - succeeded > 0 ? beganNanos : succeeded;
        long now = nanoTime.getAsLong();
        if (now - since >= slowNanos) {
            startProbe(now - since > PAUSE_NANOS ? now : since);
        }
    }

    /** Opens the breaker of a store that starts without having reached a quorum. */
    public void open(String failure) {
        failed(failure);
        startProbe(nanoTime.getAsLong() - timeout.toNanos());
    }

    /** As {@link Future#get(long, TimeUnit)} for a call that began at this {@link System#nanoTime}; fails early if the breaker opens. */
    public <T extends @Nullable Object> T await(Future<T> answer, long beganNanos, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return poll(answer, timeoutNanos, () -> {
            waitingSince(beganNanos);
            check();
        });
    }

    /** As {@link Future#get(long, TimeUnit)}, and periodically runs an action, which may abort the wait by throwing, as may a {@link ReadDeadline}. */
    public static <T extends @Nullable Object> T poll(Future<T> answer, long timeoutNanos, Runnable meanwhile)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + timeoutNanos;
        for (long left = timeoutNanos; left > POLL_NANOS; left = deadline - System.nanoTime()) {
            long unused = ReadDeadline.limit(answer, POLL_NANOS);
            try {
                if (unused > 0 || answer.isDone()) { // a timeout would record the caller's deep stack
                    return answer.get(unused, TimeUnit.NANOSECONDS);
                }
            } catch (TimeoutException _) {
                // The action decides whether to go on.
            }
            meanwhile.run();
        }
        return answer.get(ReadDeadline.limit(answer, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    private void startProbe(long sinceNanos) {
        Supplier<Probe> source = probes;
        if (source != null && !closed && !probing.get() && probing.compareAndSet(false, true)) {
            executor.execute(() -> probe(source, sinceNanos));
        }
    }

    private void probe(Supplier<Probe> source, long sinceNanos) {
        try (Probe probe = source.get()) {
            long lastPoll = nanoTime.getAsLong();
            long failingSince = sinceNanos;
            int polls = 0;
            while (!closed && !probe.await(POLL_NANOS)) {
                long now = nanoTime.getAsLong();
                failingSince = now - lastPoll > PAUSE_NANOS ? now : failingSince;
                polls = Math.min(MIN_POLLS, polls + 1);
                lastPoll = now;
                if (polls == MIN_POLLS && now - failingSince >= timeout.toNanos() && !closed) {
                    failed(probe.failure());
                }
            }
        } finally { // without a probe nothing would close the breaker
            lastSuccessNanos = nanoTime.getAsLong();
            try {
                recovered(lastSuccessNanos - sinceNanos);
            } finally {
                probing.set(false);
            }
        }
        if (outage != null) { // opened just now, by a caller that found this probe still running
            startProbe(nanoTime.getAsLong());
        }
    }

    private void failed(String failure) {
        boolean isNew = outage == null;
        String why = "the outage has lasted more than " + timeout.toMillis()
                + " ms, so calls fail at once until it ends: " + failure;
        outage = why;
        if (isNew) {
            LOG.warn("{} is unavailable: {}", subject, why);
            notifyListeners();
        }
    }

    private void recovered(long nanos) {
        boolean wasOpen = outage != null;
        outage = null;
        if (wasOpen && !closed) {
            LOG.info("{} is available again after {} ms", subject, TimeUnit.NANOSECONDS.toMillis(nanos));
            notifyListeners();
        }
    }

    private void notifyListeners() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.warn("An outage listener failed", e);
            }
        }
    }

    /** Stops the probe. Calls then fail because the store is closed, not because of an outage. */
    @Override
    public void close() {
        closed = true;
        outage = null;
    }
}
