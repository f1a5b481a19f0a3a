package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.lang.ref.Reference;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.integration.CacheLoader;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store that stays open keeps no closed provider, manager, cache, listener, reader or subscription in the heap. */
@Timeout(120)
class ClosedObjectsTest {
    private static final String SETTINGS = "cluster.name=closed-objects";

    private static final class Listener implements CacheEntryCreatedListener<String, String> {
        final AtomicInteger events = new AtomicInteger();

        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends String>> created) {
            created.forEach(event -> events.incrementAndGet());
        }
    }

    private static final class Loader implements CacheLoader<String, String> {
        @Override
        public String load(String key) {
            return "loaded";
        }

        @Override
        public Map<String, String> loadAll(Iterable<? extends String> keys) {
            return Map.of();
        }
    }

    private static final class Subscriber implements ChangeListener, StoreObserver, Runnable, Supplier<CacheUse> {
        final AtomicInteger changes = new AtomicInteger();

        @Override
        public void changed(Change change) {
            changes.incrementAndGet();
        }

        @Override
        public void run() {}

        @Override
        public void written(long nanos, Result result) {}

        @Override
        public void appended(long nanos, int commands, Result result) {}

        @Override
        public CacheUse get() {
            return CacheUse.NONE;
        }
    }

    private final CachingProvider provider = new ConcordCachingProvider();
    private final Garbage garbage = new Garbage();

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void closedObjectsAreCollectedOnASingleNode() {
        assertCollectedBeside(provider.getCacheManager(URI.create("concord:local?" + SETTINGS), null));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    @Tag("slow")
    void closedObjectsAreCollectedInACluster(StoreRole role) {
        assertCollectedBeside(role.openInCluster(SETTINGS, uri -> provider.getCacheManager(uri, null)));
    }

    private void assertCollectedBeside(CacheManager open) {
        Cache<String, String> kept = open.createCache("kept", new MutableConfiguration<>());
        closeCaches(open);
        closeManagers(open);
        closeSubscriptions(open.unwrap(ConcordCacheManager.class).store(), kept);
        deregisterListeners(kept);
        garbage.assertCollected();
        assertThat(kept.get("listened")).isEqualTo("value");
    }

    private void closeCaches(CacheManager open) {
        use(open, "closed").close();
        open.destroyCache(use(open, "destroyed").getName());
    }

    private void closeManagers(CacheManager open) {
        ClassLoader loader =
                garbage.watch("a class loader", new ClassLoader(getClass().getClassLoader()) {});
        try (CacheManager manager = garbage.watch("a manager", provider.getCacheManager(open.getURI(), loader))) {
            use(manager, "of-a-manager");
            manager.unwrap(DeferredInvalidations.class).invalidate("of-a-manager", "key");
        }
        try (CachingProvider other = garbage.watch("a provider", new ConcordCachingProvider())) {
            use(garbage.watch("a provider's manager", other.getCacheManager(open.getURI(), null)), "of-a-provider");
        }
    }

    private Cache<String, String> use(CacheManager manager, String name) {
        Loader loader = garbage.watch("the loader of " + name, new Loader());
        Cache<String, String> cache = manager.createCache(
                name,
                ConcordConfiguration.builder(String.class, String.class)
                        .readThrough(() -> loader)
                        .timeToLive(Duration.ofHours(2))
                        .refreshAfter(Duration.ofHours(1))
                        .nearCache(100)
                        .statistics(true)
                        .management(true)
                        .build());
        listen(cache, "key");
        assertThat(cache.get("key")).isEqualTo("value");
        assertThat(cache.get("missing")).isEqualTo("loaded");
        assertThat(cache.getAll(Set.of("key", "missing"))).hasSize(2);
        assertThat(cache.<Boolean>invoke("key", (entry, arguments) -> entry.exists()))
                .isTrue();
        assertThat(cache.iterator().next()).isNotNull();
        return garbage.watch("the cache " + name, cache);
    }

    private void deregisterListeners(Cache<String, String> kept) {
        listen(kept, "listened").forEach(kept::deregisterCacheEntryListener);
    }

    /** Registers a synchronous and an asynchronous listener, and sends each an event. */
    private List<MutableCacheEntryListenerConfiguration<String, String>> listen(
            Cache<String, String> cache, String key) {
        Listener listener = garbage.watch("the listener of " + cache.getName(), new Listener());
        List<MutableCacheEntryListenerConfiguration<String, String>> registrations = List.of(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, true),
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, false));
        registrations.forEach(cache::registerCacheEntryListener);
        cache.put(key, "value");
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> listener.events.get() == 2);
        return registrations;
    }

    private void closeSubscriptions(CacheStore store, Cache<String, String> kept) {
        long id = store.cache(kept.getName()).id();
        Subscriber subscriber = garbage.watch("a subscriber", new Subscriber());
        List<CacheStore.Subscription> subscriptions = List.of(
                store.subscribe(id, subscriber),
                store.observe(subscriber),
                store.onOutageChange(subscriber),
                store.countUse(kept.getName(), subscriber));
        kept.put("subscribed", "value");
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> subscriber.changes.get() > 0);
        subscriptions.forEach(each -> garbage.watch("a subscription", each).close());
        try (EntryReader reader =
                garbage.watch("a reader", store.reader(id, new NearBounds(100, Duration.ofSeconds(1))))) {
            assertThat(reader.get(Bytes.EMPTY, ReadLevel.LINEARIZABLE)).isNull();
        }
    }

    @Test
    void aPollerWithoutOpenCachesForgetsTheirDefinitions() {
        DefinitionPoller poller = new DefinitionPoller(
                provider.getCacheManager().unwrap(ConcordCacheManager.class).store());
        poller.recordBaseline(new CacheInfo(1, garbage.watch("the definition", CacheDefinition.named("closed"))));

        poller.poll();
        poller.poll();

        garbage.assertCollected();
        Reference.reachabilityFence(poller);
    }
}
