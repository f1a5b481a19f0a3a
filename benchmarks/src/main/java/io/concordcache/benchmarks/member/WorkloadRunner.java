package io.concordcache.benchmarks.member;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Runs a task's worker threads against one cache of a member. */
public final class WorkloadRunner {
    private static final int VALUES = 64;
    private static final int PROBES = 21;

    /** Gets faster than this are timed in batches; otherwise reading the clock would dominate. */
    private static final long FAST_NANOS = 5_000;

    private static final AtomicReference<String[]> KEYS = new AtomicReference<>(new String[0]);

    private final CacheAdapter entries;
    private final WorkloadSpec task;
    private final String[] keys;
    private final Object[] values;

    WorkloadRunner(CacheAdapter entries, WorkloadSpec task) {
        this.entries = entries;
        this.task = task;
        this.keys = keys(task.keys());
        SplittableRandom random = new SplittableRandom(1);
        this.values = new Object[VALUES];
        Arrays.setAll(values, i -> task.type().make(random, task.valueBytes()));
    }

    /** Returns the first {@code count} keys. They are cached, because there may be many. */
    private static String[] keys(int count) {
        String[] known = KEYS.updateAndGet(before -> before.length < count ? made(count) : before);
        return Arrays.copyOf(known, count);
    }

    private static String[] made(int count) {
        String[] keys = new String[count];
        Arrays.setAll(keys, WorkloadRunner::key);
        return keys;
    }

    /** Returns the 16-character key for a number. */
    public static String key(long number) {
        String digits = Long.toString(number); // a format string would cost more than some systems' puts
        return "key-000000000000".substring(0, 16 - digits.length()) + digits;
    }

    /** Writes all keys, each with a distinct value. */
    public static void fill(CacheAdapter entries, ValueType type, int valueBytes, long keys) throws Exception {
        SplittableRandom random = new SplittableRandom(2);
        int batch = Math.min(OperationType.BATCH, Math.max(1, (1 << 20) / valueBytes));
        for (long from = 0; from < keys; from += batch) {
            Map<String, Object> some = new HashMap<>();
            for (long i = from; i < Math.min(keys, from + batch); i++) {
                some.put(key(i), type.make(random, valueBytes));
            }
            entries.putAll(some);
        }
    }

    WorkloadResult run() throws Exception {
        int batch = task.work() == OperationType.GET && isFast() ? OperationType.BATCH : 1;
        CyclicBarrier start = new CyclicBarrier(task.threads() + 1);
        ExecutorService pool = Executors.newFixedThreadPool(task.threads());
        try {
            List<Future<Worker>> workers = new ArrayList<>();
            for (int i = 0; i < task.threads(); i++) {
                Worker worker = new Worker(i, batch);
                workers.add(pool.submit(() -> {
                    start.await();
                    worker.work();
                    return worker;
                }));
            }
            start.await(10, TimeUnit.SECONDS);
            long from = System.nanoTime();
            Histogram latencies = new Histogram(3);
            long operations = 0;
            for (Future<Worker> worker : workers) {
                Worker done = worker.get(task.millis() + TimeUnit.SECONDS.toMillis(30), TimeUnit.MILLISECONDS);
                latencies.add(done.latencies);
                operations += done.operations;
            }
            return new WorkloadResult(operations, System.nanoTime() - from, batch, latencies);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            pool.shutdownNow();
        }
    }

    private boolean isFast() throws Exception {
        long[] nanos = new long[PROBES];
        for (int i = 0; i < PROBES; i++) {
            long before = System.nanoTime();
            Object _ = entries.get(keys[i % keys.length]);
            nanos[i] = System.nanoTime() - before;
        }
        Arrays.sort(nanos);
        return nanos[PROBES / 2] < FAST_NANOS;
    }

    private final class Worker {
        private final int batch;
        private final Histogram latencies = new Histogram(3);
        private long random;
        private long operations;
        private @Nullable Object seen;

        Worker(int number, int batch) {
            this.random = 0x9E3779B97F4A7C15L * (number + 1);
            this.batch = batch;
        }

        void work() throws Exception {
            long now = System.nanoTime();
            long end = now + TimeUnit.MILLISECONDS.toNanos(task.millis());
            while (now < end) {
                switch (task.work()) {
                    case GET -> {
                        now = System.nanoTime();
                        get(batch);
                        now = record(now);
                        operations += batch;
                    }
                    case MIXED -> {
                        get(99);
                        entries.put(keys[next(keys.length)], values[next(VALUES)]);
                        operations += 100;
                        now = System.nanoTime();
                    }
                    case PUT -> now = put(keys[next(keys.length)]);
                    case PUT_ALL -> {
                        Map<String, Object> some = some();
                        now = System.nanoTime();
                        entries.putAll(some);
                        now = record(now);
                        operations += some.size();
                    }
                }
            }
        }

        private long put(String key) throws Exception {
            Object value = values[next(VALUES)];
            long before = System.nanoTime();
            entries.put(key, value);
            operations++;
            return record(before);
        }

        private long record(long before) {
            long after = System.nanoTime();
            latencies.recordValue(after - before);
            return after;
        }

        private void get(int count) throws Exception {
            for (int i = 0; i < count; i++) {
                get(keys[next(keys.length)]);
            }
        }

        /** Stores the value in a field, so that the JIT cannot eliminate the read. */
        private void get(String key) throws Exception {
            seen = entries.get(key);
            if (seen == null) {
                throw new IllegalStateException("there is no value for " + key);
            }
        }

        private Map<String, Object> some() {
            Map<String, Object> some = new HashMap<>();
            int from = next(keys.length);
            for (int i = 0; i < Math.min(OperationType.BATCH, keys.length); i++) {
                some.put(keys[(from + i) % keys.length], values[i % VALUES]);
            }
            return some;
        }

        /** Returns a random number below the bound, using xorshift (about a nanosecond). */
        private int next(int bound) {
            random ^= random << 13;
            random ^= random >>> 7;
            random ^= random << 17;
            return (int) (((random >>> 32) * bound) >>> 32);
        }
    }
}
