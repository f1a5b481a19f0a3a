package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An expensive value is computed once, however many callers request it concurrently. */
@Timeout(60)
@Tag("slow")
class LoadsTest extends JCacheFixture {
    private static final int THREADS = 8;
    /** Longer than a plain write waits for a per-key lock. */
    private static final long LONG_MILLIS = 700;

    /** Blocks until a second call runs concurrently, or for a while if none does. */
    private static final class Slow {
        final AtomicInteger begun = new AtomicInteger();
        private final CountDownLatch second = new CountDownLatch(2);

        void run() {
            begun.incrementAndGet();
            second.countDown();
            try {
                boolean came = second.await(LONG_MILLIS, TimeUnit.MILLISECONDS);
                assertThat(came).as("a second one began").isFalse();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A slow loader. Returns the length of a key, null for keys that begin with "no", and fails for "bad". */
    private static final class SlowLoader implements CacheLoader<String, Integer> {
        private volatile Slow slow = new Slow();
        private final List<String> together = new CopyOnWriteArrayList<>();
        private final CountDownLatch twice = new CountDownLatch(1);

        private static @Nullable Integer find(String key) {
            if (key.startsWith("bad")) {
                throw new IllegalStateException("told to fail");
            }
            return key.startsWith("no") ? null : key.length();
        }

        @Override
        public @Nullable Integer load(String key) {
            slow.run();
            return find(key);
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            Map<String, Integer> all = new HashMap<>();
            for (String key : keys) {
                if (together.contains(key)) {
                    twice.countDown();
                }
                together.add(key);
                all.put(key, find(key));
            }
            try {
                boolean came = twice.await(LONG_MILLIS, TimeUnit.MILLISECONDS);
                assertThat(came).as("a key is loaded twice").isFalse();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return all;
        }
    }

    private static <T> List<Future<T>> together(int threads, Callable<T> work) throws InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        CyclicBarrier start = new CyclicBarrier(threads);
        try {
            List<Callable<T>> all = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                all.add(() -> {
                    start.await(30, TimeUnit.SECONDS);
                    return work.call();
                });
            }
            return pool.invokeAll(all, 50, TimeUnit.SECONDS);
        } finally {
            pool.shutdownNow();
        }
    }

    private void assertOneLoad(String key, @Nullable Integer value) throws Exception {
        SlowLoader loader = new SlowLoader();
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(loader)));
        for (Future<Integer> each : together(THREADS, () -> cache.get(key))) {
            assertThat(each.get()).isEqualTo(value);
        }
        assertThat(loader.slow.begun).hasValue(1);
    }

    @Test
    void aSlowLoadRunsOnceForAllThatMiss() throws Exception {
        assertOneLoad("three", 5);
    }

    @Test
    void aSlowLoadThatFindsNothingRunsOnceToo() throws Exception {
        assertOneLoad("nothing", null);
    }

    @Test
    void aSlowLoadThatFailsFailsForAllThatWait() throws Exception {
        SlowLoader loader = new SlowLoader();
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(loader)));
        for (Future<Integer> each : together(THREADS, () -> cache.get("bad"))) {
            assertThat(each)
                    .failsWithin(1, TimeUnit.SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(CacheLoaderException.class)
                    .withRootCauseInstanceOf(IllegalStateException.class);
        }
        assertThat(loader.slow.begun).hasValue(1);
    }

    @Test
    void severalKeysAreLoadedOnceToo() throws Exception {
        SlowLoader loader = new SlowLoader();
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(loader)));
        for (Future<Map<String, Integer>> each :
                together(THREADS, () -> cache.getAll(Set.of("a", "bb", "ccc", "none")))) {
            assertThat(each.get()).isEqualTo(Map.of("a", 1, "bb", 2, "ccc", 3));
        }
        assertThat(loader.together).containsExactlyInAnyOrder("a", "bb", "ccc", "none");
    }

    @Test
    void slowLoadsAreSerializedAcrossTheCluster(@TempDir Path directory) throws Exception {
        String address = FreePorts.address();
        SlowLoader loader = new SlowLoader();
        ConcordConfiguration<String, Integer> configuration =
                types().readThrough(new SingletonFactory<>(loader)).build();
        try (CacheManager member = manager("concord:local?cluster.name=turns&members=" + address + "&member=" + address
                        + "&durability=disk&directory=" + directory);
                CacheManager client = manager("concord://" + address + "?cluster.name=turns")) {
            Cache<String, Integer> atMember = member.createCache(name, configuration);
            Cache<String, Integer> atClient = client.createCache(name, configuration);
            assertThat(atMember.get("m")).isEqualTo(1);
            loader.slow = new Slow();
            assertThat(atClient.get("cc")).isEqualTo(2);
            loader.slow = new Slow();
            AtomicInteger next = new AtomicInteger();
            for (Future<Integer> each :
                    together(THREADS, () -> (next.getAndIncrement() % 2 == 0 ? atMember : atClient).get("three"))) {
                assertThat(each.get()).isEqualTo(5);
            }
            assertThat(loader.slow.begun).as("each knows that loads take long").hasValue(1);
        }
    }

    /** As Spring does for {@code @Cacheable(sync = true)}. */
    @Test
    void aSlowProcessorRunsOnceForAllThatWantItsValue() throws Exception {
        Slow slow = new Slow();
        Cache<String, Integer> cache = create(types());
        for (Future<Integer> each : together(
                THREADS,
                () -> cache.invoke("k", (entry, none) -> {
                    if (!entry.exists()) {
                        slow.run();
                        entry.setValue(7);
                    }
                    return entry.getValue();
                }))) {
            assertThat(each.get()).isEqualTo(7);
        }
        assertThat(slow.begun).hasValue(1);
    }

    @Test
    void aSlowLoadBlocksNoOtherKeyAndNoWrite() throws Exception {
        CountDownLatch written = new CountDownLatch(1);
        CountDownLatch loading = new CountDownLatch(1);
        CacheLoader<String, Integer> loader = new CacheLoader<>() {
            @Override
            public Integer load(String key) {
                if (key.equals("slow")) {
                    loading.countDown();
                    assertThat(await(written)).isTrue();
                }
                return key.length();
            }

            @Override
            public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
                return Map.of();
            }
        };
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(loader)));
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            Future<Integer> slow = pool.submit(() -> cache.get("slow"));
            assertThat(await(loading)).isTrue();
            for (int i = 0; i < 1000; i++) {
                assertThat(cache.get("key-" + i)).isEqualTo(("key-" + i).length());
            }
            cache.put("slow", 42);
            written.countDown();
            assertThat(slow.get(30, TimeUnit.SECONDS))
                    .as("what was written meanwhile")
                    .isEqualTo(42);
            assertThat(cache.get("slow")).isEqualTo(42);
        } finally {
            pool.shutdownNow();
        }
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Reads its cache while it loads; the first loads of "a" and "b" wait for each other. */
    private static final class Reading implements CacheLoader<String, Integer> {
        private final AtomicReference<Cache<String, Integer>> cache = new AtomicReference<>();
        private final CyclicBarrier both = new CyclicBarrier(2);
        private final AtomicInteger loads = new AtomicInteger();

        @Override
        public Integer load(String key) {
            Cache<String, Integer> own = Objects.requireNonNull(cache.get());
            if (key.equals("self")) {
                return own.get("self") == null ? 1 : -1;
            }
            if (key.equals("length")) {
                return own.get("self") + 1;
            }
            if (loads.incrementAndGet() <= 2) {
                try {
                    both.await(30, TimeUnit.SECONDS);
                } catch (Exception e) {
                    throw new IllegalStateException("the other load did not begin", e);
                }
            }
            Integer other = own.get(key.equals("a") ? "b" : "a");
            return other == null ? 1 : other + 1;
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            return Map.of();
        }
    }

    @Test
    @Timeout(20) // shorter than the wait for a per-key lock
    void aLoaderMayReadItsCache() throws Exception {
        Reading loader = new Reading();
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(loader)));
        loader.cache.set(cache);
        assertThat(cache.get("length")).isEqualTo(2);
        assertThat(cache.get("self")).isEqualTo(1);
        ExecutorService pool = Executors.newFixedThreadPool(2);
        try {
            Future<Integer> a = pool.submit(() -> cache.get("a"));
            Future<Integer> b = pool.submit(() -> cache.get("b"));
            assertThat(a.get(15, TimeUnit.SECONDS)).isPositive();
            assertThat(b.get(15, TimeUnit.SECONDS)).isPositive();
        } finally {
            pool.shutdownNow();
        }
    }
}
