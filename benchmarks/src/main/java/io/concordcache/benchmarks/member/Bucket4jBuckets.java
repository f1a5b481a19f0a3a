package io.concordcache.benchmarks.member;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.BucketProxy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.grid.jcache.Bucket4jJCache;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.Cache;

/** Bucket4j buckets in a JCache, configured as in Bucket4j's manual. They never run out of tokens. */
final class Bucket4jBuckets {
    private static final long TOKENS = 1_000_000_000_000L;

    private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
            .addLimit(limit -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
            .build();

    private final ProxyManager<String> buckets;
    private final Map<String, BucketProxy> kept = new ConcurrentHashMap<>();

    Bucket4jBuckets(Cache<String, byte[]> cache) {
        buckets = Bucket4jJCache.entryProcessorBasedBuilder(cache).build();
    }

    /** Takes a token through a new proxy per request, as a servlet filter does. */
    boolean take(String key) {
        return buckets.getProxy(key, () -> LIMIT).tryConsume(1);
    }

    /** Takes a token through a shared proxy that batches waiting requests. */
    boolean takeTogether(String key) {
        return kept.computeIfAbsent(
                        key,
                        same -> buckets.builder()
                                .withOptimization(Optimizations.batching())
                                .build(key, () -> LIMIT))
                .tryConsume(1);
    }
}
