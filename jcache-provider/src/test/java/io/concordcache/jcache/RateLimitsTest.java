package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.ClusterAdmin;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.BucketProxy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.grid.jcache.Bucket4jJCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryUpdatedListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bucket4j buckets shared by three members, set up as its manual describes: no token is granted twice. */
@Timeout(120)
@Tag("slow")
class RateLimitsTest {
    private static final int MEMBERS = 3;
    private static final int THREADS = 3;
    private static final int TOKENS = 1_000;
    private static final int EACH = 50;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final BucketConfiguration LIMIT = limit(TOKENS);

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicInteger unavailable = new AtomicInteger();
    private volatile boolean stopped;
    private List<CacheManager> managers = List.of();

    private static BucketConfiguration limit(int capacity) {
        return BucketConfiguration.builder()
                .addLimit(each -> each.capacity(capacity).refillIntervally(1, Duration.ofDays(1)))
                .build();
    }

    private void start() {
        managers = LocalCluster.openMembers(
                LocalCluster.freeMembers(MEMBERS),
                member -> "durability=memory",
                uri -> provider.getCacheManager(uri, null));
    }

    @AfterEach
    void stop() {
        stopped = true;
        provider.close();
        threads.shutdownNow();
    }

    private static Cache<String, byte[]> cache(CacheManager manager) {
        return manager.createCache(
                "buckets", new MutableConfiguration<String, byte[]>().setTypes(String.class, byte[].class));
    }

    /** Creates a bucket proxy per request, as a servlet filter would. */
    private void take(ProxyManager<String> buckets, BucketConfiguration limit) {
        boolean more = true;
        while (more && !stopped) {
            more = take(buckets.getProxy("hot", () -> limit));
        }
    }

    /** Returns true if a token was granted or the outcome is unknown. */
    private boolean take(BucketProxy bucket) {
        try {
            if (!bucket.tryConsume(1)) {
                return false;
            }
            taken.incrementAndGet();
            return true;
        } catch (CacheUnavailableException e) {
            unavailable.incrementAndGet(); // nothing was taken
            return true;
        } catch (CacheOutcomeUnknownException e) {
            unknown.incrementAndGet();
            return true;
        } catch (IllegalStateException e) { // the member is closing
            unknown.incrementAndGet();
            return false;
        }
    }

    private List<Future<?>> takeOnAll(BucketConfiguration limit) {
        start();
        List<Future<?>> running = new ArrayList<>();
        for (CacheManager manager : managers) {
            ProxyManager<String> buckets =
                    Bucket4jJCache.entryProcessorBasedBuilder(cache(manager)).build();
            for (int i = 0; i < THREADS; i++) {
                running.add(threads.submit(() -> take(buckets, limit)));
            }
        }
        return running;
    }

    private static void join(List<Future<?>> running) throws Exception {
        for (Future<?> each : running) {
            each.get();
        }
    }

    /** Also asserts that no call failed. */
    private void assertAllTaken() {
        assertThat(List.of(taken.get(), unknown.get(), unavailable.get())).containsExactly(TOKENS, 0, 0);
    }

    @Test
    void threeMembersGrantExactlyTheCapacity() throws Exception {
        join(takeOnAll(LIMIT));
        assertAllTaken();
    }

    /** The bucket is too large to run empty, so the threads take tokens before, during and after the failover. */
    @Test
    void noTokenIsGrantedTwiceOnFailover() throws Exception {
        int capacity = Integer.MAX_VALUE;
        BucketConfiguration limit = limit(capacity);
        List<Future<?>> running = takeOnAll(limit);
        await().atMost(PATIENCE).until(() -> taken.get() > TOKENS / 4);
        String name = managers.get(0).unwrap(ClusterAdmin.class).status().leader();
        int leader = Integer.parseInt(name.substring(1)) - 1;
        managers.get(leader).close();
        int atFailover = taken.get();
        await().atMost(PATIENCE).until(() -> taken.get() > atFailover + TOKENS / 4);
        stopped = true;
        join(running);

        Cache<String, byte[]> survivor =
                managers.get((leader + 1) % MEMBERS).getCache("buckets", String.class, byte[].class);
        long left = Bucket4jJCache.entryProcessorBasedBuilder(survivor)
                .build()
                .getProxy("hot", () -> limit)
                .getAvailableTokens();
        assertThat(capacity - left)
                .as("tokens that have left the bucket")
                .isBetween((long) taken.get(), (long) taken.get() + unknown.get());
        assertThat(unknown).hasValueLessThanOrEqualTo(MEMBERS * THREADS);
    }

    /** Processors pipelined into one log entry are still separate writes for every observer. */
    @Test
    void listenersReceiveEachWriteOfAHotKey() throws Exception {
        start();
        List<Cache<String, Integer>> caches = managers.stream()
                .map(manager -> manager.createCache(
                        "counters", new MutableConfiguration<String, Integer>().setTypes(String.class, Integer.class)))
                .toList();
        List<Integer> heard = new CopyOnWriteArrayList<>();
        CacheEntryUpdatedListener<String, Integer> listener =
                events -> events.forEach(event -> heard.add(event.getValue()));
        caches.get(0).put("hot", 0);
        caches.get(0)
                .registerCacheEntryListener(
                        new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, false));
        Set<Integer> results = ConcurrentHashMap.newKeySet();
        List<Future<?>> running = new ArrayList<>();
        for (Cache<String, Integer> cache : caches) {
            for (int i = 0; i < THREADS; i++) {
                running.add(threads.submit(() -> {
                    for (int j = 0; j < EACH; j++) {
                        results.add(cache.invoke("hot", (entry, arguments) -> {
                            entry.setValue(entry.getValue() + 1);
                            return entry.getValue();
                        }));
                    }
                }));
            }
        }
        join(running);
        int all = MEMBERS * THREADS * EACH;
        assertThat(results).hasSize(all);
        assertThat(caches).allMatch(cache -> cache.get("hot") == all);
        await().until(() -> heard.size() >= all);
        assertThat(heard)
                .containsExactlyElementsOf(IntStream.rangeClosed(1, all).boxed().toList());
    }

    @Test
    void batchedRequestsAreCountedExactly() throws Exception {
        start();
        List<Future<?>> running = new ArrayList<>();
        for (CacheManager manager : managers) {
            BucketProxy bucket = Bucket4jJCache.entryProcessorBasedBuilder(cache(manager))
                    .build()
                    .builder()
                    .withOptimization(Optimizations.batching())
                    .build("hot", () -> LIMIT);
            for (int i = 0; i < THREADS; i++) {
                running.add(threads.submit(() -> {
                    boolean more = true;
                    while (more) {
                        more = take(bucket);
                    }
                }));
            }
        }
        join(running);
        assertAllTaken();
    }
}
