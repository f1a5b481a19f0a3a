package io.concordcache.raft.commit;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the waits of reads whose callers have another source: docs/adr/0034-outages.md. After a timeout, such reads fail instead of
 * waiting, until the store responds to a probe. Adapters use {@link #call} and {@link #await}; the stores' read paths use the static
 * methods, which find the deadline of the calling thread. Thread-safe.
 */
public final class ReadDeadline {
    /** The timeout that stands for {@link #MIN_ADAPTIVE_MILLIS} or a multiple of the usual response time, whichever is longer. */
    public static final Duration ADAPTIVE = Duration.ZERO;

    public static final long MIN_ADAPTIVE_MILLIS = 100;

    private static final int RESPONSE_TIMES = 4;

    /** Waits are counted in slices, so that a pause of this process uses up only two of them. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Probes overlap, because one may still wait for a server that the client has left. */
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int MAX_PROBES = 8;
    private static final long MAX_STALL_MILLIS = 1_000;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final ThreadLocal<@Nullable Read> CURRENT = new ThreadLocal<>();

    private final CacheStore store;
    private final long fixedNanos;
    private final String setting;
    private final Semaphore probes = new Semaphore(MAX_PROBES);
    private final AtomicBoolean isSlow = new AtomicBoolean();
    private final AtomicLong lastProbeNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong timeouts = new AtomicLong();
    private final AtomicLong usualNanos = new AtomicLong();

    /** Threads with an overdue request. They do not wait again, so timeouts do not add up if only some keys or writes are slow. */
    private final Set<Thread> stalled = ConcurrentHashMap.newKeySet();

    private volatile long nextWarningNanos = System.nanoTime();

    /** Marks the failures that a deadline has caused. */
    private static final class Expired extends Exception {
        private static final long serialVersionUID = 1;

        Expired() {
            super(null, null, false, false);
        }
    }

    /**
     * @param timeout positive, or {@link #ADAPTIVE}
     * @param setting the name of its setting, for messages
     */
    public ReadDeadline(CacheStore store, Duration timeout, String setting) {
        this.store = store;
        this.fixedNanos = timeout.toNanos();
        this.setting = setting;
    }

    /**
     * Runs a read on this thread. One that needs no wait is not affected.
     *
     * @throws StoreUnavailableException if it would wait too long
     */
    public <T extends @Nullable Object> T call(Supplier<T> reading) {
        Read read = new Read();
        T result = within(read, reading);
        if (read.waitedNanos > 0) {
            recordResponse(read.waitedNanos);
        }
        return result;
    }

    /** Runs a part of a {@link #call} with the usual timeouts. */
    public static <T extends @Nullable Object> T exempt(Supplier<T> work) {
        return within(null, work);
    }

    private static <T extends @Nullable Object> T within(@Nullable Read read, Supplier<T> work) {
        Read outer = CURRENT.get();
        CURRENT.set(read);
        try {
            return work.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Waits for a request that a read depends on; returns whether it has completed or failed in time. */
    public boolean await(Future<?> request) {
        try {
            new Read().await(request, store.operationTimeout().toNanos());
            return request.isDone();
        } catch (StoreUnavailableException e) {
            return false;
        }
    }

    /** Returns whether this thread's reads now fail instead of waiting. After a miss, that is its likely cause. */
    public boolean isBypassing() {
        return isSlow.get() || (!stalled.isEmpty() && stalled.contains(Thread.currentThread()));
    }

    /** Returns how many waits have timed out. */
    public long timeouts() {
        return timeouts.get();
    }

    /** Returns whether a deadline has caused this failure, which is then already logged. */
    public static boolean isCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; depth < 8 && cause != null && !(cause instanceof Expired); depth++) {
            cause = cause.getCause();
        }
        return cause instanceof Expired;
    }

    /** Throws {@link StoreUnavailableException} if this thread's read would not wait for a response. Call it before a request. */
    public static void check() {
        Read read = CURRENT.get();
        if (read != null && read.waitedNanos == 0) {
            read.checkMayWait();
        }
    }

    /**
     * Waits for a response if this thread's read has a deadline, at most for the given time. Returns the nanoseconds left of that.
     *
     * @throws StoreUnavailableException at the deadline
     */
    public static long limit(Future<?> response, long nanos) {
        Read read = CURRENT.get();
        return read == null ? nanos : read.await(response, nanos);
    }

    /** Pauses before a retry, which counts as a wait for {@link #limit}. */
    public static void pause(long nanos) {
        Future<?> never = new FutureTask<>(() -> true);
        LockSupport.parkNanos(limit(never, nanos));
    }

    /** The waits of one read, which share one timeout. */
    private final class Read {
        private long waitedNanos;

        void checkMayWait() {
            if (isBypassing()) {
                probeAgainIfDue();
                throw expired();
            }
        }

        long await(Future<?> response, long nanos) {
            long left = nanos;
            CountDownLatch done = null;
            while (left > 0 && !response.isDone()) {
                long allowed = timeoutNanos() - waitedNanos;
                if (waitedNanos == 0) {
                    checkMayWait();
                } else if (allowed <= 0) {
                    onTimeout(response);
                    throw expired();
                }
                if (done == null && response instanceof CompletableFuture<?> observable) {
                    done = signalOf(observable);
                }
                long began = System.nanoTime();
                try {
                    long slice = Math.min(SLICE_NANOS, Math.min(left, allowed));
                    var _ = done != null
                            ? done.await(slice, TimeUnit.NANOSECONDS)
                            : response.get(slice, TimeUnit.NANOSECONDS);
                } catch (ExecutionException | CancellationException | TimeoutException e) {
                    // The caller evaluates the response.
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    break;
                }
                long elapsed = System.nanoTime() - began;
                left -= elapsed;
                waitedNanos += Math.min(elapsed, 2 * SLICE_NANOS);
            }
            return left;
        }
    }

    /** A timed {@code get} would create an exception, with the caller's deep stack, at the end of each slice. */
    private static CountDownLatch signalOf(CompletableFuture<?> response) {
        CountDownLatch done = new CountDownLatch(1);
        var _ = response.handle((result, failure) -> {
            done.countDown();
            return true;
        });
        return done;
    }

    private StoreUnavailableException expired() {
        return new StoreUnavailableException(
                "not read: the store is slower than " + setting + " allows", new Expired());
    }

    long timeoutNanos() {
        return fixedNanos > 0
                ? fixedNanos
                : Math.max(TimeUnit.MILLISECONDS.toNanos(MIN_ADAPTIVE_MILLIS), RESPONSE_TIMES * usualNanos.get());
    }

    /** Updates a moving average that limits outliers, and falls faster than it rises. */
    void recordResponse(long nanos) {
        long sample = Math.min(nanos, 2 * timeoutNanos());
        usualNanos.updateAndGet(usual -> usual + (sample - usual) / (sample > usual ? 8 : 4));
    }

    private void onTimeout(Future<?> response) {
        timeouts.incrementAndGet();
        Thread caller = Thread.currentThread();
        if (response instanceof CompletableFuture<?> overdue && stalled.add(caller)) {
            var _ = overdue.handle((result, failure) -> true)
                    .completeOnTimeout(false, MAX_STALL_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> stalled.remove(caller));
        }
        if (isSlow.compareAndSet(false, true)) {
            lastProbeNanos.set(System.nanoTime());
            warn();
            startProbe();
        }
    }

    private void probeAgainIfDue() {
        long last = lastProbeNanos.get();
        long now = System.nanoTime();
        if (isSlow.get() && now - last >= PROBE_INTERVAL_NANOS && lastProbeNanos.compareAndSet(last, now)) {
            startProbe();
        }
    }

    private void startProbe() {
        if (probes.availablePermits() > 0) {
            StoreThreads.daemon("concord-probe").newThread(this::probe).start();
        }
    }

    /** Waits in place of the callers, so that a client still fails over, and the circuit breaker still opens. */
    private void probe() {
        if (!probes.tryAcquire()) {
            return;
        }
        try {
            while (isSlow.get() && !responds()) {
                LockSupport.parkNanos(PROBE_INTERVAL_NANOS);
            }
            long began = System.nanoTime();
            // On a slow network, no read completes in time to be measured.
            if (isSlow.getAndSet(false) && fixedNanos == 0 && responds()) {
                recordResponse(System.nanoTime() - began);
            }
        } finally {
            probes.release();
        }
    }

    /** Returns whether calls end without a timeout: with a result, a rejection, or through the open circuit breaker. */
    private boolean responds() {
        try {
            store.checkLinearizableRead(store.operationTimeout());
            return true;
        } catch (StoreException e) {
            return !(e instanceof StoreUnavailableException)
                    || store.outage() != null
                    || Thread.currentThread().isInterrupted();
        }
    }

    private void warn() {
        long now = System.nanoTime();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_INTERVAL_NANOS;
            Log.STORES.warn(
                    "The store has not responded within {} ms ({}); reads that would wait bypass the cache until it does. Timeouts so far: {}",
                    TimeUnit.NANOSECONDS.toMillis(timeoutNanos()),
                    setting,
                    timeouts.get());
        }
    }
}
