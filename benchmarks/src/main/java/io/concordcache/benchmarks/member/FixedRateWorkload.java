package io.concordcache.benchmarks.member;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * A low-rate workload: one thread alternates puts and gets at even intervals.
 *
 * @param perSecond puts per second, with the same number of gets
 */
public record FixedRateWorkload(int valueBytes, int perSecond, long millis) {
    private static final int KEYS = 1000;

    /** Encodes this record as space-separated fields. */
    public String toLine() {
        return "%d %d %d".formatted(valueBytes, perSecond, millis);
    }

    static FixedRateWorkload of(String line) {
        String[] words = line.split(" ", -1);
        return new FixedRateWorkload(Integer.parseInt(words[0]), Integer.parseInt(words[1]), Long.parseLong(words[2]));
    }

    /** Runs the workload; each get reads the key just put. Operations missed during a slow call are skipped. */
    Result run(CacheAdapter entries) throws Exception {
        SplittableRandom random = new SplittableRandom();
        Histogram puts = new Histogram(3);
        Histogram gets = new Histogram(3);
        String key = "";
        long spacing = TimeUnit.SECONDS.toNanos(1) / (2L * perSecond);
        long start = System.nanoTime();
        long end = start + TimeUnit.MILLISECONDS.toNanos(millis);
        // Without a sample, the latency would be reported as zero.
        for (long due = start; due < end || gets.getTotalCount() == 0; due += spacing) {
            if (System.nanoTime() > due + spacing) {
                continue;
            }
            sleepUntil(due);
            if (puts.getTotalCount() == gets.getTotalCount()) {
                key = WorkloadRunner.key(random.nextInt(KEYS));
                Object value = ValueType.STRING.make(random, valueBytes);
                long before = System.nanoTime();
                entries.put(key, value);
                puts.recordValue(System.nanoTime() - before);
            } else {
                long before = System.nanoTime();
                Object value = entries.get(key);
                gets.recordValue(System.nanoTime() - before);
                if (value == null) {
                    throw new IllegalStateException("there is no value for " + key);
                }
            }
        }
        long nanos = System.nanoTime() - start;
        return new Result(done(puts, nanos), done(gets, nanos));
    }

    private static void sleepUntil(long due) {
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static WorkloadResult done(Histogram latencies, long nanos) {
        return new WorkloadResult(latencies.getTotalCount(), nanos, 1, latencies);
    }

    /** The results of the puts and the gets. */
    public record Result(WorkloadResult puts, WorkloadResult gets) {
        private static final String AND = " and ";

        String toLine() {
            return puts.toLine() + AND + gets.toLine();
        }

        public static Result of(String line) {
            String[] parts = line.split(AND, -1);
            return new Result(WorkloadResult.of(parts[0]), WorkloadResult.of(parts[1]));
        }
    }
}
