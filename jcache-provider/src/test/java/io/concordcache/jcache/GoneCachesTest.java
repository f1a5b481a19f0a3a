package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a client sees caches that others destroy, or that a non-persistent server loses. */
@Tag("slow")
class GoneCachesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private String address;
    private CacheManager server;

    @BeforeEach
    void startServer() throws IOException {
        address = FreePorts.address();
        server = start();
    }

    private CacheManager start() {
        return provider.getCacheManager(
                URI.create("concord:local?members=one=" + address + "&member=one"),
                getClass().getClassLoader());
    }

    private CacheManager client(String query) {
        return provider.getCacheManager(
                URI.create("concord://" + address + query), getClass().getClassLoader());
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private static Cache<String, Integer> create(CacheManager manager, String name) {
        return manager.createCache(
                name, ConcordConfiguration.builder(String.class, Integer.class).build());
    }

    private static void destroysAndLooks(CacheManager there, CacheManager here) {
        for (int i = 0; i < 50; i++) {
            String name = "short-lived-" + i;
            Cache<String, Integer> cache = create(here, name);
            cache.put("a", 1);
            there.destroyCache(name);
            assertThat((Object) here.getCache(name)).isNull();
            assertThat(cache.isClosed()).isTrue();
        }
    }

    @Test
    void aCacheDestroyedByAClientIsGoneOnTheServer() {
        destroysAndLooks(client(""), server);
    }

    @Test
    void aCacheDestroyedByTheServerIsGoneOnAClient() {
        destroysAndLooks(server, client(""));
    }

    @Test
    void aDestroyedCacheStaysDestroyed() {
        CacheManager client = client("");
        Cache<String, Integer> cache = create(client, "destroyed");
        server.destroyCache("destroyed");
        assertThatThrownBy(() -> cache.put("a", 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> cache.get("a")).isInstanceOf(IllegalStateException.class);
        assertThat((Object) server.getCache("destroyed")).isNull();
    }

    @Test
    void clientCachesSurviveAnEmptyServerRestart() {
        CacheManager client = client("");
        Cache<String, Integer> read = create(client, "read");
        Cache<String, Integer> written = create(client, "written");
        read.put("a", 1);
        written.put("a", 1);
        for (int i = 0; i < 2; i++) {
            server.close();
            server = start();
            assertThat(read.get("a")).isNull();
            written.put("b", 2);
            assertThat(written.get("a")).isNull();
            assertThat(written.get("b")).isEqualTo(2);
            read.put("a", 1);
            assertThat(read.get("a")).isEqualTo(1);
            assertThat((Object) client.getCache("read")).isSameAs(read);
            assertThat(server.getCache("read", String.class, Integer.class).get("a"))
                    .isEqualTo(1);
        }
    }

    @Test
    void clientSessionsSurviveAnEmptyServerRestart() {
        CacheManager client = client("?caches.default.read-level=session");
        Cache<String, Integer> cache = create(client, "session");
        for (int i = 0; i < 100; i++) {
            cache.put("a", i);
        }
        assertThat(cache.get("a")).isEqualTo(99);
        server.close();
        server = start();
        await().atMost(PATIENCE).ignoreExceptions().until(() -> cache.get("a") == null);
        cache.put("a", 7);
        assertThat(cache.get("a")).isEqualTo(7);
    }
}
