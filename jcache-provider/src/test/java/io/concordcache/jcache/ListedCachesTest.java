package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The caches that a manager knows without having created them. */
@Tag("slow")
class ListedCachesTest {
    private static final String DISCOVER_ALL = "caches.default.discoverable=true";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @AfterEach
    void close() {
        provider.close();
    }

    private CacheManager open(String settings) {
        return provider.getCacheManager(URI.create("concord:local?" + settings), null);
    }

    private CacheManager secondManagerOf(CacheManager first) {
        return provider.getCacheManager(
                first.getURI(), new ClassLoader(getClass().getClassLoader()) {});
    }

    private static MutableConfiguration<String, Integer> readThrough() {
        return new MutableConfiguration<String, Integer>()
                .setReadThrough(true)
                .setCacheLoaderFactory(new SingletonFactory<>(new RolesFixture.Database()));
    }

    @Test
    void getCacheCreatesADeclaredCache() {
        CacheManager manager = open(
                "caches.default.declared=true&caches.carts.time-to-live=1h&caches.own.max-entries=5&caches.later.declared=false");
        assertThat(manager.getCacheNames()).containsExactly("carts", "own");
        assertThat(manager.getCache("later")).isNull();
        assertThat(manager.getCache("unknown")).isNull();
        manager.createCache("own", new MutableConfiguration<Long, Long>().setTypes(Long.class, Long.class));

        ConcordCache<String, Integer> carts =
                (ConcordCache<String, Integer>) manager.getCache("carts", String.class, Integer.class);
        carts.put("anna", 1);
        assertThat(carts.remainingTtl("anna").orElseThrow()).isNotEqualTo(ConcordCache.ETERNAL);
        manager.destroyCache("carts");
        assertThat(manager.getCacheNames()).containsExactly("own");
    }

    @Test
    void discoverableCachesAreListedWhileTheStoreResponds() throws IOException {
        String address = FreePorts.address();
        CacheManager member = open(DISCOVER_ALL + "&members=" + address);
        CacheManager client =
                open(DISCOVER_ALL + "&servers=" + address + "&operation-timeout=2s&caches.carts.max-entries=5");
        assertThat(client.getCache("carts")).isNull();
        client.createCache("carts", new MutableConfiguration<>());
        member.createCache("orders", new MutableConfiguration<>());
        member.createCache("loaded", readThrough());
        assertThat(client.getCacheNames()).containsExactly("carts", "orders");
        assertThat(member.getCacheNames()).containsExactly("carts", "loaded", "orders");

        member.enableStatistics("carts", true);
        member.getCache("carts").close();
        assertThat(member.getCacheNames()).doesNotContain("carts");

        member.close();
        assertThat(client.getCacheNames()).containsExactly("carts");
        assertThatThrownBy(client.unwrap(ConcordCacheManager.class)::clusterCacheNames)
                .isInstanceOf(CacheUnavailableException.class);
    }

    @Test
    void aManagerOfASingleNodeListsOnlyItsOwnCaches() {
        CacheManager first = open("cluster.name=listed");
        assertListsOnlyItsOwnCaches(secondManagerOf(first), first);
    }

    @Test
    void aClientListsOnlyItsOwnCaches() throws IOException {
        String address = FreePorts.address();
        CacheManager member = open("members=" + address);
        assertListsOnlyItsOwnCaches(open("servers=" + address), member);
    }

    private static void assertListsOnlyItsOwnCaches(CacheManager manager, CacheManager other) {
        Cache<String, Integer> orders = other.createCache("orders", new MutableConfiguration<>());
        orders.put("anna", 1);
        other.createCache("carts", new MutableConfiguration<>());
        other.createCache("flags", new MutableConfiguration<>());
        other.createCache("loaded", readThrough());

        assertThat(manager.getCacheNames()).as("so a program calls createCache").isEmpty();
        Cache<String, Integer> carts = manager.createCache("carts", readThrough());
        assertThat(carts.get("k")).isEqualTo(1);
        assertThat(manager.unwrap(ConcordCacheManager.class).clusterCacheNames())
                .containsExactly("carts", "loaded", "orders");

        manager.getCacheNames().forEach(name -> manager.getCache(name).clear());
        assertThat(carts.containsKey("k")).isFalse();
        assertThat(orders.get("anna")).isEqualTo(1);

        manager.enableStatistics("orders", true);
        assertThat(manager.getCacheNames()).containsExactly("carts", "orders");
    }

    @Test
    void aPatternSelectsTheDiscoverableCaches() {
        CacheManager first = open("caches.shop-*.discoverable=true&caches.shop-audit.discoverable=false");
        for (String name : List.of("shop-carts", "shop-audit", "reports")) {
            first.createCache(name, new MutableConfiguration<>());
        }
        assertThat(secondManagerOf(first).getCacheNames()).containsExactly("shop-carts");
    }

    @Test
    void theUriOfAnotherProviderLeadsToTheMigrationPage() {
        assertThatThrownBy(() -> provider.getCacheManager(URI.create("classpath:ehcache.xml"), null))
                .hasMessageContainingAll("XML", "YAML", "docs/migration.md");
    }

    @Test
    void severalIpv6ServersFitInTheQuery() {
        URI uri = URI.create("concord:local?servers=[::1]:7800,[::1]:7801");
        assertThat(new SettingsLoader(Map.of(), Map.of())
                        .load(uri, getClass().getClassLoader(), null)
                        .describe())
                .contains("[::1]:7800", "[::1]:7801");
    }

    @Test
    void createCacheSucceedsAfterAFrameworkHasOpenedAllListedCaches() {
        MutableConfiguration<String, Integer> configuration =
                new MutableConfiguration<String, Integer>().setStatisticsEnabled(true);
        CacheManager first = open(DISCOVER_ALL);
        first.createCache("carts", new MutableConfiguration<>());
        CacheManager second = secondManagerOf(first);
        Cache<String, Integer> listed =
                second.getCache(second.getCacheNames().iterator().next());

        Cache<String, Integer> created = second.createCache("carts", configuration);
        created.put("anna", 1);

        assertThat(listed.get("anna")).isEqualTo(1);
        assertThat(second.<String, Integer>getCache("carts")).isSameAs(created);
        assertThatThrownBy(() -> second.createCache("carts", configuration)).hasMessageContaining("already exists");
        second.close();
        assertThat(listed.isClosed()).isTrue();
    }

    @Test
    void anUntypedLookupDoesNotFixTheTypesOfADeclaredCache() {
        CacheManager manager = open("caches.carts.declared=true");
        manager.getCache("carts").put("anna", 1);
        assertThat(manager.getCache("carts", String.class, Integer.class).get("anna"))
                .isEqualTo(1);
    }
}
