package io.concordcache.raft.evict;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Arrays;
import java.util.SplittableRandom;

/** A deterministic Zipf workload, and Caffeine's own hit ratio on it. */
public final class ZipfWorkload {
    private static final long SEED = 107;

    private ZipfWorkload() {}

    /** The k-th most frequent key comes 1/k as often as the first. */
    public static int[] zipf(int keys, int requests) {
        double[] cumulated = new double[keys];
        double sum = 0;
        for (int i = 0; i < keys; i++) {
            sum += 1.0 / (i + 1);
            cumulated[i] = sum;
        }
        SplittableRandom random = new SplittableRandom(SEED);
        int[] drawn = new int[requests];
        for (int i = 0; i < requests; i++) {
            int found = Arrays.binarySearch(cumulated, random.nextDouble() * sum);
            drawn[i] = found < 0 ? -found - 1 : found;
        }
        return drawn;
    }

    /** Returns the hit ratio in percent of a plain read-through Caffeine cache of this size. */
    public static double caffeine(int[] requests, int maxEntries) {
        Cache<Integer, Integer> cache = Caffeine.newBuilder()
                .maximumSize(maxEntries)
                .executor(Runnable::run)
                .build();
        int hits = 0;
        for (int key : requests) {
            if (cache.getIfPresent(key) == null) {
                cache.put(key, key);
            } else {
                hits++;
            }
        }
        return 100.0 * hits / requests.length;
    }
}
