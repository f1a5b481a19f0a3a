package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.EventGaps;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener learns of each loss, in order with its events. */
@Timeout(60)
class EventGapTest extends JCacheFixture {
    private static final String GAP = "gap";

    private record Listener(Runnable before, List<Object> heard)
            implements CacheEntryCreatedListener<Object, Object>, CacheEventGapListener {
        @Override
        public void onCreated(Iterable<CacheEntryEvent<?, ?>> events) {
            before.run();
            events.forEach(event -> heard.add(event.getKey()));
        }

        @Override
        public void onGap(Cache<?, ?> cache) {
            heard.add(GAP);
            throw new IllegalStateException("does not reach the writer");
        }
    }

    @SuppressWarnings("serial")
    static final class Unreadable implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException {
            throw new IOException("another version");
        }
    }

    @Override
    URI uri() {
        return URI.create("concord:local?memory.max=4MB&caches.default.compression=lz4");
    }

    static List<Object> listen(Cache<Object, Object> cache, boolean isSynchronous, Runnable before) {
        Listener listener = new Listener(before, new CopyOnWriteArrayList<>());
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, isSynchronous));
        return listener.heard;
    }

    @Test
    void anOverflowIsOneGapAfterTheLastEvent() {
        Cache<Object, Object> cache = manager.createCache(name, new MutableConfiguration<>());
        LongAdder ofStore = EventGaps.of(manager.unwrap(StoreHolder.class).store());
        long before = ofStore.sum();
        RolesFixture.Gate gate = new RolesFixture.Gate();
        List<Object> heard = listen(cache, false, gate);
        List<Object> decoded = listen(cache, true, () -> {});

        for (int key = 0; Collections.frequency(decoded, GAP) < 3; key++) {
            cache.put(key, "x".repeat(1 << 17));
        }
        gate.release();
        await().until(() -> heard.contains(GAP));
        cache.put("next", "");

        await().until(() -> heard.contains("next"));
        assertThat(heard).startsWith(0, 1).endsWith(heard.size() - 3, GAP, "next");
        assertThat(cache.unwrap(ConcordCache.class).eventGaps()).isOne();
        assertThat(ofStore.sum()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnreadableValueIsAGapOnlyForThoseWhoWantIt(boolean isSynchronous) {
        Cache<Object, Object> cache = manager.createCache(name, new MutableConfiguration<>());
        List<Object> heard = listen(cache, isSynchronous, () -> {});

        cache.put(1, "");
        cache.put(1, new Unreadable());
        cache.put(2, "");
        cache.put(3, new Unreadable());
        cache.put(4, "");

        await().untilAsserted(() -> assertThat(heard).containsExactly(1, 2, GAP, 4));
        assertThat(cache.unwrap(ConcordCache.class).eventGaps()).isOne();
    }

    @Test
    void aGapIsRepeatedUntilItsHandlerMeetsNoOutage() {
        Cache<Object, Object> cache = manager.createCache(name, new MutableConfiguration<>());
        AtomicInteger calls = new AtomicInteger();
        class Rereading implements CacheEntryCreatedListener<Object, Object>, CacheEventGapListener {
            @Override
            public void onCreated(Iterable<CacheEntryEvent<?, ?>> events) {}

            @Override
            public void onGap(Cache<?, ?> source) {
                if (calls.incrementAndGet() == 1) {
                    throw new CacheUnavailableException("no quorum", new IOException());
                }
            }
        }
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> new Rereading(), null, false, false));

        cache.put(1, new Unreadable());

        await().untilAsserted(() -> assertThat(calls).hasValue(2));
        assertThat(cache.unwrap(ConcordCache.class).eventGaps()).isOne();
    }

    @Test
    @Tag("slow")
    void aClientReceivesABulkOperationLargerThanItsMemory() throws IOException {
        String address = FreePorts.address();
        try (CacheManager server = manager("concord:local?members=" + address);
                CacheManager client = manager("concord://" + address + "?memory.max=4MB")) {
            MemoryBudget memory = client.unwrap(StoreHolder.class).store().memory();
            LongAccumulator peak = new LongAccumulator(Math::max, 0);
            Cache<Object, Object> cache = server.createCache(name, new MutableConfiguration<>());
            Cache<Object, Object> slow = server.createCache("work", new MutableConfiguration<>());
            List<Object> heard = listen(client.getCache(name), false, () -> {
                peak.accumulate(memory.use().bufferBytes());
                IntStream.range(0, 10).forEach(i -> slow.put(i, i));
            });
            byte[] value = new byte[40_000];
            new Random(1).nextBytes(value);

            cache.putAll(IntStream.range(0, 400).boxed().collect(Collectors.toMap(key -> key, key -> value)));
            client.getCache(name).put(0, "does not wait for the listener");

            await().atMost(java.time.Duration.ofSeconds(50)).until(() -> heard.size() == 400 || heard.contains(GAP));
            assertThat(heard).doesNotContain(GAP);
            assertThat(peak.get()).isLessThan(memory.maxBytes());
        }
    }

    @Test
    @Tag("slow")
    void aClientReceivesAMassExpiry() throws IOException {
        String address = FreePorts.address();
        try (CacheManager server = manager("concord:local?memory.max=32MB&members=" + address);
                CacheManager client = manager("concord://" + address + "?memory.max=4MB")) {
            Cache<Object, Object> cache = server.createCache(
                    name,
                    ConcordConfiguration.builder(Object.class, Object.class)
                            .timeToLive(java.time.Duration.ofMillis(100))
                            .build());
            List<Object> heard = new CopyOnWriteArrayList<>();
            CacheEntryExpiredListener<Object, Object> listener =
                    events -> events.forEach(event -> heard.add(event.getKey()));
            client.getCache(name)
                    .registerCacheEntryListener(
                            new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, false));
            byte[] value = new byte[2_000];
            new Random(1).nextBytes(value);

            cache.putAll(IntStream.range(0, 3_000).boxed().collect(Collectors.toMap(key -> key, key -> value)));

            await().atMost(java.time.Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(heard.size()).isEqualTo(3_000));
            assertThat(heard).doesNotHaveDuplicates();
            assertThat(client.getCache(name).unwrap(ConcordCache.class).eventGaps())
                    .isZero();
        }
    }
}
