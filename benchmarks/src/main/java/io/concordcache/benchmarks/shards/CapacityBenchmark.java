package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.jcache.CacheRejectedException;
import java.util.Arrays;
import java.util.List;
import javax.cache.Cache;

/** Fills an ordinary cache on one shard and a partitioned cache on four, each until the first write is refused as {@code STORE_FULL}. */
final class CapacityBenchmark {
    private static final int CHECK_INTERVAL = 20 * Workload.BATCH;

    private CapacityBenchmark() {}

    static List<Figure> run(Deployment one, Deployment four) {
        int single = fillUntilFull(one.ordinary());
        int sharded = fillUntilFull(four.partitioned());
        String row = "entries until the first refused write";
        return List.of(
                new Figure(row, "one shard", single, Unit.COUNT),
                new Figure(row, "four shards", sharded, Unit.COUNT),
                new Figure(row, "ratio", (double) sharded / single, Unit.TIMES),
                new Figure(
                        "largest deviation of a shard from the mean, %",
                        "four shards", 100 * imbalance(Deployment.entries(four.view())), Unit.NUMBER));
    }

    /** Returns the largest deviation from the mean, as a fraction of the mean. */
    static double imbalance(long[] entries) {
        double mean = Arrays.stream(entries).average().orElseThrow();
        return Arrays.stream(entries)
                .mapToDouble(each -> Math.abs(each - mean) / mean)
                .max()
                .orElseThrow();
    }

    /** Returns the number of acknowledged entries. */
    private static int fillUntilFull(Cache<String, String> cache) {
        for (int held = 0; ; held += Workload.BATCH) {
            try {
                cache.putAll(Workload.entries(held, held + Workload.BATCH));
                if (held % CHECK_INTERVAL == 0 && !cache.containsKey(Workload.key(held / 2))) {
                    throw new IllegalStateException(
                            "the cache '" + cache.getName() + "' evicts entries, so it never becomes full");
                }
            } catch (CacheRejectedException e) {
                if (!CacheRejectedException.isStoreFull(e)) {
                    throw e;
                }
                return held;
            }
        }
    }
}
