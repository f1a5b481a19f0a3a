package io.concordcache.faults.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import javax.cache.CacheException;

/**
 * Request threads that call the cached and the uncached method in turn, and a writer that changes rows and evicts them. Each cached
 * read is checked against the evictions that ended before it began. That includes failed ones, since this instance retries them.
 */
final class RequestLoad implements AutoCloseable {
    static final int THREADS = 200;
    static final long METHOD_MILLIS = 5;

    private static final int ROWS = 200;
    /** The others stay cached through an outage. */
    private static final int WRITTEN_ROWS = 100;

    /** On average. Without a pause 200 threads saturate a small machine, and starve the servers that restart on it. */
    private static final long REQUEST_PAUSE_MILLIS = 90;

    private static final long WRITE_PAUSE_MILLIS = 20;
    private static final long JOIN_MILLIS = 30_000;

    /** The calls that began while it was the current one. "Added" is the time of a call outside of the method's body. */
    record Measurement(Timings cached, Timings uncached, Timings addedCached, Timings addedUncached) {
        Measurement() {
            this(new Timings(), new Timings(), new Timings(), new Timings());
        }
    }

    private final Catalog catalog;
    private final AtomicLongArray versions = new AtomicLongArray(ROWS);
    private final AtomicLongArray evicted = new AtomicLongArray(ROWS);
    private final LongAdder hits = new LongAdder();
    private final LongAdder failedEvictions = new LongAdder();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile Measurement measurement = new Measurement();
    private volatile boolean isClosed;

    RequestLoad(Catalog catalog) {
        this.catalog = catalog;
        for (int i = 0; i < THREADS; i++) {
            repeat("request-" + i, this::request);
        }
        repeat("writer", this::write);
    }

    /** Ends the current measurement and begins the one that it returns. */
    Measurement measure() {
        Measurement next = new Measurement();
        measurement = next;
        return next;
    }

    long hits() {
        return hits.sum();
    }

    long failedEvictions() {
        return failedEvictions.sum();
    }

    /** Failed and stale reads, at most one for each thread. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    private void repeat(String name, Runnable step) {
        Thread thread = new Thread(
                () -> {
                    while (!isClosed) {
                        step.run();
                    }
                },
                name);
        thread.setUncaughtExceptionHandler((failed, e) -> problems.add(e.toString()));
        threads.add(thread);
        thread.start();
    }

    private void request() {
        int row = ThreadLocalRandom.current().nextInt(ROWS);
        Measurement current = measurement;
        long oldestAllowed = evicted.get(row);
        Query query = new Query(row);
        long start = System.nanoTime();
        long version = catalog.cached(row, query);
        query.record(System.nanoTime() - start, current.cached, current.addedCached);
        if (version < oldestAllowed || query.runs > 1) {
            throw new IllegalStateException("row " + row + ": read version " + version + " after the eviction for "
                    + oldestAllowed + ", and the method ran " + query.runs + " times");
        }
        if (query.runs == 0) {
            hits.increment();
        }

        Query plain = new Query(row);
        start = System.nanoTime();
        catalog.uncached(row, plain);
        plain.record(System.nanoTime() - start, current.uncached, current.addedUncached);
        LockSupport.parkNanos(
                ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(2 * REQUEST_PAUSE_MILLIS)));
    }

    private void write() {
        int row = ThreadLocalRandom.current().nextInt(WRITTEN_ROWS);
        long version = versions.incrementAndGet(row);
        try {
            catalog.evict(row);
        } catch (CacheException e) {
            failedEvictions.increment();
        }
        evicted.set(row, version);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WRITE_PAUSE_MILLIS));
    }

    /** The method's body for one call: reads first and is slow afterwards, so that its result can go stale. */
    private final class Query implements LongSupplier {
        private final int row;
        private int runs;
        private long nanos;

        Query(int row) {
            this.row = row;
        }

        @Override
        public long getAsLong() {
            long start = System.nanoTime();
            long version = versions.get(row);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(METHOD_MILLIS));
            runs++;
            nanos += System.nanoTime() - start;
            return version;
        }

        void record(long callNanos, Timings whole, Timings added) {
            whole.add(callNanos);
            added.add(callNanos - nanos);
        }
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        for (Thread thread : threads) {
            thread.join(JOIN_MILLIS);
        }
    }
}
