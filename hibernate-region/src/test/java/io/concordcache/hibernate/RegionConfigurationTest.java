package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.config.SettingsHolder;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.definition.CacheProperty;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that regions take their bounds and TTL from Hibernate's properties, falling back to {@code caches.*}. */
@Timeout(120)
class RegionConfigurationTest {
    private static final String REGION = Item.class.getName();
    private static final String ITEMS = "hibernate:" + REGION;
    private static final String QUERIES = "hibernate:default-query-results-region";
    private static final String TIMESTAMPS = "hibernate:default-update-timestamps-region";

    private final Databases database = new Databases();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private CacheStore store;

    private record Manager(CacheStore store, ConcordSettings settings) implements StoreHolder, SettingsHolder {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static ConcordSettings settings(String query) {
        return new SettingsLoader(Map.of(), Map.of())
                .load(URI.create("concord:local?" + query), Item.class.getClassLoader(), null);
    }

    private SessionFactory open(Map<String, ?> properties) {
        Map<String, Object> all = new HashMap<>(Map.of("hibernate.cache.region.factory_class", "concord"));
        properties.forEach(
                (key, value) -> all.put(key.startsWith("hibernate") ? key : RegionSettings.PREFIX + key, value));
        SessionFactory factory = database.open(all, Item.class);
        opened.push(factory);
        return factory;
    }

    private SessionFactory open(String query, Map<String, ?> properties) {
        if (store == null) {
            store = new LocalStore(System::currentTimeMillis);
            opened.push(store);
        }
        Map<String, Object> all = new HashMap<>(properties);
        all.put("store", new Manager(store, settings(query)));
        return open(all);
    }

    private CacheDefinition definition(String cacheName) {
        return store.cache(cacheName).definition();
    }

    private List<Long> minutesToLive(String cacheName) {
        long id = store.cache(cacheName).id();
        List<Long> minutes = new ArrayList<>();
        for (Iterator<Bytes> keys = store.keys(id, ReadLevel.LINEARIZABLE); keys.hasNext(); ) {
            Entry entry = store.get(id, keys.next(), ReadLevel.LINEARIZABLE);
            minutes.add(Duration.ofMillis(entry.expiresAtMillis() - store.nowMillis())
                    .plusSeconds(30)
                    .toMinutes());
        }
        return minutes;
    }

    @Test
    void theSettingsOfTheUriApplyButNotToTimestamps() {
        SessionFactory factory = open(Map.of(
                "uri",
                "concord:local?caches.default.time-to-live=1h&caches.*.max-entries=7&caches." + REGION
                        + ".time-to-live=5m"));
        store = ((ConcordRegionFactory) factory.unwrap(SessionFactoryImplementor.class)
                        .getCache()
                        .getRegionFactory())
                .store();
        factory.inTransaction(session -> session.persist(new Item(1, "a")));

        assertThat(minutesToLive(ITEMS)).containsExactly(5L);
        assertThat(definition(ITEMS).maxEntries()).isEqualTo(7);
        assertThat(definition(ITEMS).maxBytes()).isEqualTo(CacheDefinition.UNBOUNDED);
        assertThat(definition(QUERIES).expiry().onCreation().millis()).isEqualTo(3_600_000);
        assertThat(CacheProperty.TIME_TO_LIVE.origin(definition(QUERIES))).isEqualTo("application default (URI)");
        assertThat(definition(TIMESTAMPS).isBounded()).isFalse();
        assertThat(definition(TIMESTAMPS).expiry()).isEqualTo(ExpiryRule.ETERNAL);
    }

    @Test
    void hibernatePropertiesWin() {
        open(
                "caches." + REGION + ".time-to-live=5m&caches." + REGION + ".max-entries=7&caches.*.max-entries=1",
                Map.of("time-to-live", "9m", "hibernate.cache.region_prefix", "shop"));
        open("caches.default.time-to-live=1h", Map.of("hibernate.cache.region_prefix", "shop"));

        CacheDefinition items = definition("hibernate:shop." + REGION);
        assertThat(items.expiry().onCreation().millis()).isEqualTo(540_000);
        assertThat(CacheProperty.TIME_TO_LIVE.origin(items))
                .isEqualTo("Hibernate (hibernate.cache.concord.time-to-live)");
        assertThat(items.maxEntries()).as("by the name without the prefix").isEqualTo(7);
    }

    @Test
    void aServersSettingsMatchRegionsButNotTimestamps() {
        ConcordSettings server = settings("caches.default.max-entries=5&caches.countries.max-entries=6");
        assertThat(List.of("hibernate:countries", QUERIES, TIMESTAMPS))
                .map(name -> CacheResolver.specifiedBy(DefinitionSource.SERVER, server, name)
                        .maxEntries())
                .containsExactly(6L, 5L, CacheDefinition.UNBOUNDED);
    }

    @Test
    void aTtlFromTheStoresSettingsSatisfiesDegrade() {
        open("caches.default.time-to-live=1h", Map.of("on-unavailable", "degrade"));
        assertThat(definition(ITEMS).expiry()).isNotEqualTo(ExpiryRule.ETERNAL);
    }

    @Test
    void nearCacheSettingsApplyAndOthersAreReported() {
        String prefix = "caches." + REGION;
        ConcordSettings settings = settings(prefix + ".near-cache=off&caches.default.near-cache-max-entries=3");
        RegionSettings none = RegionSettings.of(Map.of());
        assertThat(List.of(REGION, "other"))
                .map(name -> RegionConfiguration.resolve(none, settings, name, name, RegionSettings.Kind.ENTITY)
                        .nearEntries())
                .containsExactly(0L, 3L);

        try (LogLines log = new LogLines(StoreConnection.class.getName())) {
            open(prefix + ".read-level=eventual&caches.default.statistics=true", Map.of());
            assertThat(log.all()).singleElement().asString().contains("ignores " + prefix + ".read-level:");
        }
    }

    @Test
    void anUpgradeDropsNoEntry() {
        store = new LocalStore(System::currentTimeMillis);
        opened.push(store);
        store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                ITEMS,
                ExpiryRule.ETERNAL,
                10_000,
                CacheDefinition.UNBOUNDED,
                new TreeMap<>(Map.of("kind", "hibernate")))));
        try (LogLines log = new LogLines("io.concordcache.raft.config")) {
            open("caches.default.max-entries=5&caches.default.time-to-live=1h", Map.of());
            assertThat(log.all()).anyMatch(line -> line.contains("not applied (max-entries 10000 -> 5"));
        }
        assertThat(definition(ITEMS).maxEntries()).isEqualTo(10_000);
        assertThat(definition(ITEMS).expiry()).isNotEqualTo(ExpiryRule.ETERNAL);

        open("", Map.of("max-entries", "6"));
        assertThat(definition(ITEMS).maxEntries()).isEqualTo(10_000);
    }

    @Test
    void theTtlChangesWhileASingleNodeRuns() throws IOException {
        theTtlChangesWhileTheRegionIsInUse(StoreRole.SINGLE_NODE);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void theTtlChangesWhileTheRegionIsInUse(StoreRole role) throws IOException {
        SmallStores stores = new SmallStores(role);
        opened.push(stores);
        store = stores.store();
        SessionFactory running = open("", Map.of("time-to-live", "1h"));
        running.inTransaction(session -> session.persist(new Item(1, "before")));
        CacheInfo before = store.cache(ITEMS);

        try (LogLines log = new LogLines(BaseRegion.class.getName())) {
            open("", Map.of("time-to-live", "5m"));
            assertThat(log.all()).isNotEmpty().allMatch(line -> line.contains("time-to-live 1h -> 5m"));
        }
        running.inTransaction(session -> session.persist(new Item(2, "written")));
        assertThat(store.cache(ITEMS).id()).isEqualTo(before.id());
        assertThat(minutesToLive(ITEMS)).containsExactlyInAnyOrder(60L, 5L);

        running.getCache().evictAllRegions();
        await().untilAsserted(() -> {
            running.inTransaction(session -> session.createSelectionQuery("from Item", Item.class)
                    .setCacheable(true)
                    .list());
            assertThat(minutesToLive(ITEMS)).as("loaded").containsExactly(5L, 5L);
            assertThat(minutesToLive(QUERIES)).containsExactly(5L);
        });
    }
}
