package io.concordcache.benchmarks.member;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Puts one key repeatedly.
 *
 * @param millis the duration; at least one put is made
 */
public record RepeatedPut(String key, int valueBytes, long millis) {

    /** Encodes this record as space-separated fields. */
    public String toLine() {
        return "%s %d %d".formatted(key, valueBytes, millis);
    }

    static RepeatedPut of(String line) {
        String[] words = line.split(" ", -1);
        return new RepeatedPut(words[0], Integer.parseInt(words[1]), Long.parseLong(words[2]));
    }

    WorkloadResult run(CacheAdapter entries) throws Exception {
        SplittableRandom random = new SplittableRandom();
        Histogram latencies = new Histogram(3);
        long start = System.nanoTime();
        long now;
        do {
            Object value = ValueType.STRING.make(random, valueBytes);
            long before = System.nanoTime();
            entries.put(key, value);
            now = System.nanoTime();
            latencies.recordValue(now - before);
        } while (now - start < TimeUnit.MILLISECONDS.toNanos(millis));
        return new WorkloadResult(latencies.getTotalCount(), now - start, 1, latencies);
    }
}
