package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import javax.cache.Cache;
import org.HdrHistogram.Histogram;

/** Compares the median near-cache hit and put of a partitioned cache with those of an ordinary cache of the same client. */
final class LatencyBenchmark {
    private static final int KEYS = 1_000;
    private static final String[] HIT_KEYS =
            IntStream.range(0, KEYS).mapToObj(Workload::key).toArray(String[]::new);

    /** Hits are timed in batches, because reading the clock takes a tenth of a hit. */
    private static final int HIT_BATCH = 100;

    private static final long SLICE_NANOS = 50_000_000;

    private LatencyBenchmark() {}

    /** @param seconds the duration of each comparison, and of the warm-up of hits */
    static List<Figure> run(Deployment one, Deployment four, double seconds) {
        for (Deployment cluster : List.of(one, four)) {
            Workload.fill(cluster.ordinary(), KEYS);
            Workload.fill(cluster.partitioned(), KEYS);
            cluster.ordinary().getAll(Set.of(HIT_KEYS));
            cluster.partitioned().getAll(Set.of(HIT_KEYS));
            var unused = compare("warm-up", cluster, seconds, LatencyBenchmark::timeHits, HIT_BATCH);
        }
        List<Figure> figures = new ArrayList<>();
        figures.addAll(compare("near-cache hit, one shard", one, seconds, LatencyBenchmark::timeHits, HIT_BATCH));
        figures.addAll(compare("near-cache hit, four shards", four, seconds, LatencyBenchmark::timeHits, HIT_BATCH));
        figures.addAll(compare("put, one shard", one, seconds, LatencyBenchmark::timePut, 1));
        figures.addAll(compare("put, four shards", four, seconds, LatencyBenchmark::timePut, 1));
        figures.addAll(compare("put, four shards, one at a time", four, seconds, LatencyBenchmark::timeRepeatedPut, 1));
        return figures;
    }

    /** Alternates between the caches in short slices, so that both see the same machine. */
    private static List<Figure> compare(
            String row, Deployment cluster, double seconds, ToLongFunction<Cache<String, String>> timed, int batch) {
        Histogram ordinary = new Histogram(3);
        Histogram partitioned = new Histogram(3);
        long began = System.nanoTime();
        do {
            slice(cluster.ordinary(), timed, ordinary);
            slice(cluster.partitioned(), timed, partitioned);
        } while (System.nanoTime() - began < seconds * 1e9);
        double baseline = (double) ordinary.getValueAtPercentile(50) / batch;
        double routed = (double) partitioned.getValueAtPercentile(50) / batch;
        return List.of(
                new Figure(row, "ordinary cache", baseline, Unit.NANOSECONDS),
                new Figure(row, "partitioned cache", routed, Unit.NANOSECONDS),
                new Figure(row, "ratio", routed / baseline, Unit.TIMES));
    }

    private static void slice(
            Cache<String, String> cache, ToLongFunction<Cache<String, String>> timed, Histogram latencies) {
        long began = System.nanoTime();
        do {
            latencies.recordValue(timed.applyAsLong(cache));
        } while (System.nanoTime() - began < SLICE_NANOS);
    }

    private static long timeHits(Cache<String, String> cache) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long began = System.nanoTime();
        for (int i = 0; i < HIT_BATCH; i++) {
            if (cache.get(HIT_KEYS[random.nextInt(KEYS)]) == null) {
                throw new IllegalStateException("the cache '" + cache.getName() + "' has lost an entry");
            }
        }
        return System.nanoTime() - began;
    }

    /** Writes a key that is not in the near cache. */
    private static long timePut(Cache<String, String> cache) {
        return timePut(cache, KEYS + ThreadLocalRandom.current().nextInt(KEYS));
    }

    /** Stays with one key for a slice, so that puts are routed, but consecutive ones reach the same server. */
    private static long timeRepeatedPut(Cache<String, String> cache) {
        return timePut(cache, KEYS + Math.floorMod(System.nanoTime() / SLICE_NANOS, KEYS));
    }

    private static long timePut(Cache<String, String> cache, int number) {
        String key = Workload.key(number);
        long began = System.nanoTime();
        cache.put(key, Workload.value(number));
        return System.nanoTime() - began;
    }
}
