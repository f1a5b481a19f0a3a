package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.net.URI;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import org.junit.jupiter.api.Test;

class SessionEventBacklogTest {
    @Test
    void sessionsAndCachesShareOneLimit() {
        CompletableFuture<Void> released = new CompletableFuture<Void>().completeOnTimeout(null, 30, TimeUnit.SECONDS);
        CacheEntryCreatedListener<Object, Object> blocked = events -> released.join();
        try (ConcordCachingProvider provider = new ConcordCachingProvider();
                SessionEventDispatcher sessions = new SessionEventDispatcher(
                        item -> released.join(), () -> {}, getClass().getClassLoader())) {
            CacheManager manager = provider.getCacheManager(URI.create("concord:local?memory.max=8MB"), null);
            CacheStore store = manager.unwrap(StoreHolder.class).store();
            Cache<Object, Object> cache = manager.createCache("c", new MutableConfiguration<>());
            cache.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(() -> blocked, null, false, false));
            sessions.open("c", store);
            var _ = store.subscribe(store.cache("c").id(), sessions);
            byte[] value = new byte[100_000];
            new Random(1).nextBytes(value);

            for (int i = 0; i < 100; i++) {
                cache.put(i, value);
                cache.clear();
            }

            try {
                // The buffers include cached log segments, which are released in the background.
                await().untilAsserted(() ->
                        assertThat(store.memory().use().bufferBytes()).isBetween(4L << 20, 10L << 20));
            } finally {
                released.complete(null);
            }
        }
    }
}
