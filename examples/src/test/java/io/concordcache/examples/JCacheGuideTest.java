package io.concordcache.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.CacheEventGapListener;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.jcache.Load;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.TouchedExpiryPolicy;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the examples of docs/jcache.md and of the Javadoc. {@link ReadmeTest} and {@link ApiPageTest} check that those
 * examples consist of these lines.
 */
@Timeout(120)
class JCacheGuideTest {
    private final Map<String, Integer> database = new ConcurrentHashMap<>(Map.of("tea", 3, "milk", 1));
    private CacheManager manager;
    private ConcordCache<String, Integer> prices;

    class PriceLoader implements CacheLoader<String, Integer> {
        @Override
        public Integer load(String item) {
            return database.get(item);
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> items) {
            Map<String, Integer> found = new HashMap<>();
            items.forEach(item -> found.put(item, load(item)));
            return found;
        }
    }

    class PriceWriter implements CacheWriter<String, Integer> {
        @Override
        public void write(Cache.Entry<? extends String, ? extends Integer> entry) {
            database.put(entry.getKey(), entry.getValue());
        }

        @Override
        public void delete(Object item) {
            database.remove(item);
        }

        @Override
        public void writeAll(Collection<Cache.Entry<? extends String, ? extends Integer>> entries) {
            for (var pending = entries.iterator(); pending.hasNext(); ) {
                write(pending.next());
                pending.remove();
            }
        }

        @Override
        public void deleteAll(Collection<?> items) {
            for (var pending = items.iterator(); pending.hasNext(); ) {
                delete(pending.next());
                pending.remove();
            }
        }
    }

    @BeforeEach
    @SuppressWarnings("unchecked") // unwrap returns a raw type
    void createCache() {
        manager = Caching.getCachingProvider()
                .getCacheManager(URI.create("concord:local?cluster.name=" + UUID.randomUUID()), null);
        Cache<String, Integer> cache = manager.createCache(
                "prices",
                ConcordConfiguration.builder(String.class, Integer.class)
                        .maxEntries(100_000)
                        .timeToLive(Duration.ofMinutes(10))
                        .build());
        ConcordCache<String, Integer> prices = cache.unwrap(ConcordCache.class);
        this.prices = prices;
    }

    @AfterEach
    void close() {
        manager.close();
    }

    @Test
    void aMissLoadsAndARemovalShowsTheChange() {
        Integer price = prices.get("tea", item -> database.get(item));
        assertThat(price).isEqualTo(3);

        database.put("tea", 4);
        assertThat(prices.get("tea")).isEqualTo(3);
        prices.remove("tea"); // after the database commit
        assertThat(prices.get("tea", database::get)).isEqualTo(4);
    }

    @Test
    void readThroughCallsTheLoader() {
        var loading = ConcordConfiguration.builder(String.class, Integer.class)
                .readThrough(() -> new PriceLoader())
                .refreshAfter(Duration.ofMinutes(1)) // optional
                .build();
        Cache<String, Integer> cache = manager.createCache("loading", loading);

        assertThat(cache.get("tea")).isEqualTo(3);
        assertThat(cache.getAll(Set.of("tea", "milk", "unknown"))).isEqualTo(database);
    }

    @Test
    void writeThroughCallsTheWriter() {
        var writing = ConcordConfiguration.builder(String.class, Integer.class)
                .writeThrough(() -> new PriceWriter())
                .build();
        Cache<String, Integer> cache = manager.createCache("writing", writing);

        cache.put("tea", 4);
        cache.remove("milk");
        assertThat(database).isEqualTo(Map.of("tea", 4));
        cache.putAll(Map.of("coffee", 5));
        cache.removeAll(Set.of("tea"));
        assertThat(database).isEqualTo(Map.of("coffee", 5));
    }

    @Test
    void aProcessorUpdatesTheEntry() {
        for (int expected = 1; expected <= 2; expected++) {
            int raised = prices.invoke("tea", (entry, arguments) -> {
                entry.setValue(entry.exists() ? entry.getValue() + 1 : 1);
                return entry.getValue();
            });
            assertThat(raised).isEqualTo(expected).isEqualTo(prices.get("tea"));
        }
    }

    @Test
    void aSynchronousListenerRunsBeforeThePutReturns() {
        List<String> changed = new CopyOnWriteArrayList<>();
        CacheEntryUpdatedListener<String, Integer> listener =
                events -> events.forEach(event -> changed.add(event.getKey()));
        // no filter, no old values, synchronous
        prices.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));

        prices.put("tea", 3);
        prices.put("tea", 4);
        assertThat(changed).containsExactly("tea");
    }

    @Test
    void aListenerRereadsAfterAGap() {
        Map<String, Integer> shown = new ConcurrentHashMap<>(Map.of("tea", 2));
        class PriceBoard implements CacheEntryUpdatedListener<String, Integer>, CacheEventGapListener {
            @Override
            public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
                events.forEach(event -> shown.replace(event.getKey(), event.getValue()));
            }

            @Override
            public void onGap(Cache<?, ?> cache) {
                shown.putAll(prices.getAll(shown.keySet()));
            }
        }
        PriceBoard board = new PriceBoard();
        prices.put("tea", 3);
        prices.registerCacheEntryListener(new MutableCacheEntryListenerConfiguration<>(() -> board, null, false, true));

        board.onGap(prices);
        assertThat(shown).containsEntry("tea", 3);
        prices.put("tea", 4);
        assertThat(shown).containsEntry("tea", 4);
    }

    @Test
    void anEntryCanHaveItsOwnTtl() {
        prices.put("tea", 3, Duration.ofHours(1));
        assertThat(prices.remainingTtl("tea").orElseThrow()).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(61));
        prices.touch("tea", Duration.ofHours(2)); // counts from now
        assertThat(prices.remainingTtl("tea").orElseThrow()).isGreaterThan(Duration.ofMinutes(115));
    }

    @Test
    @SuppressWarnings("unchecked") // unwrap returns a raw type
    void theIdlePolicySetsTheTtl() {
        var idle = ConcordConfiguration.builder(String.class, Integer.class)
                .expiry(TouchedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.THIRTY_MINUTES))
                .build();
        ConcordCache<String, Integer> cache = manager.createCache("idle", idle).unwrap(ConcordCache.class);

        cache.put("tea", 3);
        assertThat(cache.remainingTtl("tea").orElseThrow()).isBetween(Duration.ofMinutes(25), Duration.ofMinutes(31));
    }

    @Test
    void asynchronousCallsOfAKeyApplyInOrder() {
        CompletionStage<Void> written = prices.putAsync("tea", 4);
        CompletionStage<Integer> read = prices.getAsync("tea"); // completes with 4

        assertThat(read.toCompletableFuture().join()).isEqualTo(4);
        written.toCompletableFuture().join();
    }

    @Test
    void anAsynchronousLoadIsStored() {
        Load<Integer> load = prices.beginLoad("tea"); // after the miss, before the fetch
        CompletionStage<Boolean> stored = fetchPrice("tea").thenApplyAsync(load::store);

        assertThat(stored.toCompletableFuture().join()).isTrue();
        assertThat(prices.get("tea")).isEqualTo(3);
    }

    @Test
    void theManagerListsItsCachesAndSettings() {
        ConcordCacheManager concord = manager.unwrap(ConcordCacheManager.class);
        Set<String> names = concord.clusterCacheNames(); // also the caches of other applications
        String settings = concord.describeSettings(); // each setting with its origin

        assertThat(names).containsExactly("prices");
        assertThat(settings).contains("cluster.name = ");
    }

    private CompletionStage<Integer> fetchPrice(String item) {
        return CompletableFuture.completedStage(database.get(item));
    }
}
