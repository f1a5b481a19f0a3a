package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import org.junit.jupiter.api.Test;

/** Call latencies are reported to store observers, such as the meters. */
class CallTimesTest extends JCacheFixture {
    private final List<StoreObserver.Use> uses = new CopyOnWriteArrayList<>();
    private final LongAdder told = new LongAdder();

    private CacheStore.Subscription observe() {
        return manager.unwrap(StoreHolder.class).store().observe(new StoreObserver() {
            @Override
            public void written(long nanos, Result result) {}

            @Override
            public void appended(long nanos, int commands, Result result) {}

            @Override
            public void used(String cache, Use use, long nanos) {
                assertThat(nanos).isPositive();
                if (cache.equals(name)) {
                    told.add(nanos);
                    uses.add(use);
                }
            }
        });
    }

    private void callAll(Cache<String, Integer> cache) {
        cache.put("a", 1);
        cache.get("a");
        cache.get("absent");
        cache.putAll(Map.of("b", 2, "c", 3));
        cache.getAll(Set.of("a", "b"));
        cache.remove("a");
        cache.removeAll(Set.of("b", "c"));
    }

    @Test
    void eachCallIsReportedOnce() {
        Cache<String, Integer> cache = create(types().statistics(true));
        try (CacheStore.Subscription observing = observe()) {
            assertThat(observing).isNotNull();
            callAll(cache);
        }
        assertThat(uses)
                .containsExactly(
                        StoreObserver.Use.PUT,
                        StoreObserver.Use.GET,
                        StoreObserver.Use.GET,
                        StoreObserver.Use.PUT,
                        StoreObserver.Use.GET,
                        StoreObserver.Use.REMOVE,
                        StoreObserver.Use.REMOVE);
    }

    @Test
    void noCallIsReportedWithoutStatistics() {
        Cache<String, Integer> cache = create(types().statistics(false));
        try (CacheStore.Subscription observing = observe()) {
            assertThat(observing).isNotNull();
            callAll(cache);
        }
        assertThat(uses).isEmpty();
    }

    /** Measures its own running time in nanoseconds. */
    private static final class TimedLoader implements CacheLoader<String, Integer> {
        private final AtomicLong nanos = new AtomicLong();

        @Override
        public Integer load(String key) {
            long started = System.nanoTime();
            int sum = 0;
            while (System.nanoTime() - started < TimeUnit.MILLISECONDS.toNanos(20)) {
                sum++;
            }
            nanos.addAndGet(System.nanoTime() - started);
            return sum;
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            Map<String, Integer> all = new HashMap<>();
            keys.forEach(key -> all.put(key, load(key)));
            return all;
        }
    }

    @Test
    void readLatencyExcludesLoading() {
        TimedLoader loader = new TimedLoader();
        Cache<String, Integer> cache = create(types().statistics(true).readThrough(new SingletonFactory<>(loader)));
        long started = System.nanoTime();
        try (CacheStore.Subscription observing = observe()) {
            assertThat(observing).isNotNull();
            cache.get("a");
            cache.getAll(Set.of("b", "c"));
            cache.invoke("d", (entry, none) -> entry.getValue());
        }
        long all = System.nanoTime() - started;
        assertThat(uses).containsExactly(StoreObserver.Use.GET, StoreObserver.Use.GET, StoreObserver.Use.GET);
        assertThat(told.sum() + loader.nanos.get()).isLessThanOrEqualTo(all);
    }
}
