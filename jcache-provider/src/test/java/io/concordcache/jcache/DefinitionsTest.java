package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.LogLines;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import org.junit.jupiter.api.Test;

/** Caches that nodes define differently. Each manager has its own settings, as each node has its own file. */
class DefinitionsTest extends JCacheFixture {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String TIME_TO_LIVE = "caches.default.time-to-live";
    private static final String MAX_ENTRIES = "caches.default.max-entries";

    @Override
    URI uri() {
        return URI.create("concord:local?cluster.name=definitions");
    }

    private CacheManager node(String setting, String value) {
        Properties file = new Properties();
        file.putAll(Map.of(setting, value));
        return managerOf(new ClassLoader(getClass().getClassLoader()) {}, file);
    }

    private ConcordCache<String, Integer> opened(String setting, String value) {
        return (ConcordCache<String, Integer>) node(setting, value).createCache(name, types().build());
    }

    private static Duration life(ConcordCache<String, Integer> of, String key) {
        of.put(key, 1);
        return of.remainingTtl(key).orElseThrow();
    }

    private static int size(Cache<String, Integer> cache) {
        int count = 0;
        for (Cache.Entry<String, Integer> entry : cache) {
            count += entry.getValue();
        }
        return count;
    }

    private static void fill(Cache<String, Integer> cache, int count) {
        for (int i = 0; i < count; i++) {
            cache.put("k" + i, 1);
        }
    }

    @Test
    void aChangedTtlAppliesOnAllNodes() {
        ConcordCache<String, Integer> before = opened(TIME_TO_LIVE, "30m");
        assertThat(life(before, "a")).isBetween(Duration.ofMinutes(29), Duration.ofMinutes(30));
        ConcordCache<String, Integer> after = opened(TIME_TO_LIVE, "20m");
        assertThat(life(after, "b")).isBetween(Duration.ofMinutes(19), Duration.ofMinutes(20));
        await().atMost(PATIENCE).until(() -> life(before, "c").compareTo(Duration.ofMinutes(20)) <= 0);
    }

    @Test
    void settingsApplyToACacheOpenedByName() {
        opened(TIME_TO_LIVE, "30m");
        Cache<String, Integer> later = node(TIME_TO_LIVE, "20m").getCache(name);
        assertThat(life((ConcordCache<String, Integer>) later, "a"))
                .isBetween(Duration.ofMinutes(19), Duration.ofMinutes(20));
    }

    @Test
    void aHigherBoundApplies() {
        Cache<String, Integer> before = opened(MAX_ENTRIES, "10");
        fill(before, 100);
        await().atMost(PATIENCE).until(() -> size(before) <= 10);
        Cache<String, Integer> after = opened(MAX_ENTRIES, "1000");
        fill(after, 100);
        fill(before, 100);
        assertThat(size(after)).isEqualTo(100);
    }

    @Test
    void aLowerBoundAppliesImmediately() {
        Cache<String, Integer> before = opened(MAX_ENTRIES, "1000");
        fill(before, 100);
        assertThat(size(before)).isEqualTo(100);
        Cache<String, Integer> after = opened(MAX_ENTRIES, "10");
        await().atMost(PATIENCE).until(() -> size(after) <= 10);
    }

    @Test
    void getCacheWarnsThatItLacksTheCreatorsLoader() {
        CacheLoader<String, Integer> loader = new CacheLoader<>() {
            @Override
            public Integer load(String key) {
                return key.length();
            }

            @Override
            public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
                return Map.of();
            }
        };
        node(MAX_ENTRIES, "10")
                .createCache(
                        name,
                        new MutableConfiguration<String, Integer>()
                                .setReadThrough(true)
                                .setCacheLoaderFactory(() -> loader));
        try (LogLines log = new LogLines(ConcordCacheManager.class.getName())) {
            assertThat(node(MAX_ENTRIES, "10").getCache(name).get("abc")).isNull();
            assertThat(log.all()).singleElement().asString().contains(name, "read-through", "createCache");
        }
    }

    @Test
    void logsTheChangedProperties() {
        Cache<String, Integer> before = opened(MAX_ENTRIES, "10");
        assertThat(before.isClosed()).isFalse();
        try (LogLines log = new LogLines("io.concordcache")) {
            Cache<String, Integer> after = opened(MAX_ENTRIES, "1000");
            assertThat(after.isClosed()).isFalse();
            assertThat(log.all())
                    .filteredOn(line -> line.contains(name))
                    .hasSize(1)
                    .first()
                    .asString()
                    .contains("max-entries", "10", "1000", "changed by");
        }
    }

    @Test
    void aTypeMismatchNamesBothTypes() {
        Cache<String, Integer> before = opened(MAX_ENTRIES, "10");
        CacheManager other = node(MAX_ENTRIES, "20");
        assertThatThrownBy(() -> other.createCache(
                        name,
                        ConcordConfiguration.builder(String.class, Long.class).build()))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("java.lang.Integer")
                .hasMessageContaining("java.lang.Long")
                .hasMessageNotContaining("max-entries");
        assertThat(before.isClosed()).isFalse();
    }

    @Test
    void aDefaultThatYieldsToANamedSettingIsLogged() {
        opened("caches." + name + ".time-to-live", "2m");
        try (LogLines log = new LogLines("io.concordcache")) {
            assertThat(life(opened(TIME_TO_LIVE, "24h"), "a")).isLessThanOrEqualTo(Duration.ofMinutes(2));
            assertThat(log.all()).anyMatch(line -> line.contains("does not apply time-to-live 2m -> 24h"));
        }
    }

    @Test
    void aHandleDoesNotTurnADefaultIntoCode() {
        CacheManager manager = node(TIME_TO_LIVE, "30m");
        CacheHandle<String, Integer> handle = new CacheHandle<>(manager, name, () -> types().build());
        manager.destroyCache(handle.get().getName());
        assertThat(life(handle.get(), "a")).isBetween(Duration.ofMinutes(29), Duration.ofMinutes(30));
        opened(TIME_TO_LIVE, "20m");
        await().atMost(PATIENCE).until(() -> life(handle.get(), "a").toMinutes() <= 20);

        opened("caches." + name + ".time-to-live", "2m");
        handle.get().close();
        assertThat(life(handle.get(), "a")).isLessThanOrEqualTo(Duration.ofMinutes(2));
    }

    @Test
    void aHandleUsesAnInheritedTtlOnlyToRecreateTheCache() {
        opened(TIME_TO_LIVE, "30m");
        CacheManager reader = node(MAX_ENTRIES, "10");
        CacheHandle<String, Integer> handle =
                new CacheHandle<>(reader, reader.getCache(name).getName(), () -> types().build());
        handle.get().close();
        opened(TIME_TO_LIVE, "2m");
        assertThat(life(handle.get(), "a")).isLessThanOrEqualTo(Duration.ofMinutes(2));

        reader.destroyCache(name);
        assertThat(life(handle.get(), "a")).isLessThanOrEqualTo(Duration.ofMinutes(30));
    }
}
