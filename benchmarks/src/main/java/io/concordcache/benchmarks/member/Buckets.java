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

/** Buckets of Bucket4j in a JCache, as its manual sets them up. They do not become empty. */
final class Buckets {
    private static final long TOKENS = 1_000_000_000_000L;

    private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
            .addLimit(limit -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
            .build();

    private final ProxyManager<String> buckets;
    private final Map<String, BucketProxy> kept = new ConcurrentHashMap<>();

    Buckets(Cache<String, byte[]> cache) {
        buckets = Bucket4jJCache.entryProcessorBasedBuilder(cache).build();
    }

    /** With a proxy for each request, as a filter of a web application makes it. */
    boolean take(String key) {
        return buckets.getProxy(key, () -> LIMIT).tryConsume(1);
    }

    /** With one proxy, which joins the requests that wait. */
    boolean takeTogether(String key) {
        return kept.computeIfAbsent(
                        key,
                        same -> buckets.builder()
                                .withOptimization(Optimizations.batching())
                                .build(key, () -> LIMIT))
                .tryConsume(1);
    }
}
