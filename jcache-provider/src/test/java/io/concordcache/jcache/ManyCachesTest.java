package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's traffic does not depend on the caches of other applications. */
@Tag("slow")
@Timeout(120)
class ManyCachesTest {
    private record Traffic(long opening, long idle) {}

    private static void createOthers(CacheStore store, int from, int to) {
        CompletableFuture.allOf(IntStream.range(from, to)
                        .mapToObj(
                                i -> store.submit(new ControlCommand.CreateCache(CacheDefinition.named("other-" + i))))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Opens 20 caches, one with a listener, and then idles until it has noticed a changed definition. */
    private static Traffic measure(TcpProxy proxy, String prefix) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            long before = proxy.forwardedBytes();
            CacheManager client = provider.getCacheManager(
                    URI.create("concord://" + proxy.address().address()), null);
            for (int i = 0; i < 20; i++) {
                client.createCache(prefix + i, new MutableConfiguration<>());
            }
            Cache<Object, Object> cache = client.getCache(prefix + 0);
            CacheEntryCreatedListener<Object, Object> listener = events -> {};
            cache.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(new SingletonFactory<>(listener), null, false, false));
            cache.put("key", "value");
            assertThatThrownBy(() -> client.enableStatistics("missing", true)).hasMessageContaining("not open");
            CacheStore store = client.unwrap(StoreHolder.class).store();
            assertThat(store.size(store.cache(prefix + 0).id())).isEqualTo(1);
            long opened = proxy.forwardedBytes();

            try (LogLines log = new LogLines(DefinitionPoller.class.getName())) {
                CacheInfo info = store.cache(prefix + 1);
                CacheDefinition now = info.definition();
                CacheDefinition next =
                        new CacheDefinition(now.name(), now.expiry(), 77, now.maxBytes(), now.attributes());
                var _ = store.execute(new ControlCommand.CreateCache(Amendment.next(info, next, now, "a test")));
                await().atMost(Duration.ofSeconds(20))
                        .until(() -> log.all().stream().anyMatch(line -> line.contains("77")));
            }
            return new Traffic(opened - before, proxy.forwardedBytes() - opened);
        }
    }

    @Test
    void tenThousandCachesCostAClientAsMuchAsOneHundred() throws IOException {
        Member backend = LocalCluster.freeMembers(1).get(0);
        try (TcpProxy proxy = new TcpProxy(backend);
                ConcordCachingProvider provider = new ConcordCachingProvider()) {
            URI uri = URI.create("concord:local?durability=memory&limits.caches=20000&members="
                    + proxy.address().address() + "&member=" + proxy.address().address() + "&listen="
                    + backend.address());
            CacheStore server = provider.getCacheManager(uri, null)
                    .unwrap(StoreHolder.class)
                    .store();
            createOthers(server, 0, 100);
            Traffic few = measure(proxy, "a");
            createOthers(server, 100, 10_000);
            Traffic many = measure(proxy, "b");

            // The number of polls varies by one or two.
            assertThat(many.opening).isLessThan(2 * few.opening);
            assertThat(many.idle).isLessThan(4 * few.idle);
        }
    }
}
