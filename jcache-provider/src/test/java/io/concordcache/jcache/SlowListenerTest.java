package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StoreHolder;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryUpdatedListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The events that wait for listeners stay within the memory budget. */
@Tag("slow")
@Timeout(60)
class SlowListenerTest {
    private static final int MB = 1 << 20;

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final CacheManager manager =
            provider.getCacheManager(URI.create("concord:local?memory.max=4MB&caches.default.compression=lz4"), null);
    private final MemoryBudget memory =
            manager.unwrap(StoreHolder.class).store().memory();

    private record Listener(Runnable before, List<Integer> keys)
            implements CacheEntryCreatedListener<Integer, String>, CacheEntryUpdatedListener<Integer, String> {
        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
            before.run();
            events.forEach(event -> keys.add(event.getKey()));
        }

        @Override
        public void onUpdated(Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
            onCreated(events);
        }
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private Cache<Integer, String> cache(String name) {
        return manager.createCache(
                name, ConcordConfiguration.builder(Integer.class, String.class).build());
    }

    private static List<Integer> listen(Cache<Integer, String> cache, boolean isSynchronous, Runnable before) {
        Listener listener = new Listener(before, new CopyOnWriteArrayList<>());
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, isSynchronous));
        return listener.keys;
    }

    @Test
    void aBlockedListenerLosesEventsWithoutAffectingOtherCaches() {
        Cache<Integer, String> slow = cache("slow");
        Cache<Integer, String> fast = cache("fast");
        RolesFixture.Gate gate = new RolesFixture.Gate();
        List<Integer> heardSlowly = listen(slow, false, gate);
        var _ = listen(slow, true, () -> {}); // each put returns when its event has been decoded
        List<Integer> heardFast = listen(fast, true, () -> {});

        for (int key = 0; key < 100; key++) {
            slow.put(key, "x".repeat(MB / 8));
            fast.put(key, "y");
        }

        assertThat(memory.use().bufferBytes()).isBetween(2L * MB, 5L * MB);
        assertThat(heardFast).hasSize(100);
        gate.release();
        await().until(() -> memory.use().bufferBytes() < MB / 2);
        slow.put(-1, "z");
        await().until(() -> heardSlowly.contains(-1));
        assertThat(heardSlowly).hasSizeBetween(16, 40);
    }

    @Test
    void anOperationAboveTheLimitAndTheNextAreFullyDelivered() {
        Cache<Integer, String> cache = cache("large");
        RolesFixture.Gate gate = new RolesFixture.Gate();
        List<Integer> heard = listen(cache, false, gate);
        var _ = listen(cache, true, () -> {});
        Map<Integer, String> all =
                IntStream.range(0, 50).boxed().collect(Collectors.toMap(key -> key, key -> "x".repeat(MB / 8)));

        cache.putAll(all);
        cache.put(-1, "z");
        gate.release();

        await().untilAsserted(() -> assertThat(heard).hasSize(51));
    }
}
