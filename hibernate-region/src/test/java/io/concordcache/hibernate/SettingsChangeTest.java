package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that regions adopt the newest settings, as JCache caches do. */
class SettingsChangeTest {
    private static final String REGION = Item.class.getName();
    private static final String MAX_ENTRIES = RegionSettings.PREFIX + "max-entries";

    private final Databases database = new Databases();
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final List<SessionFactory> opened = new ArrayList<>();

    private SessionFactory open(Map<String, ?> more, Class<?>... entities) {
        Map<String, Object> settings = new HashMap<>(Map.of("hibernate.cache.region.factory_class", "concord"));
        settings.putAll(more);
        SessionFactory factory = database.open(settings, entities);
        opened.add(factory);
        return factory;
    }

    private void start(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.concord.store", store);
        open(settings, Item.class);
    }

    @AfterEach
    void close() {
        opened.forEach(SessionFactory::close);
        store.close();
    }

    private CacheInfo region() {
        return Objects.requireNonNull(store.cache("hibernate:" + REGION));
    }

    @Test
    void aChangedBoundTakesEffect() {
        start(Map.of(MAX_ENTRIES, "10"));
        start(Map.of(MAX_ENTRIES, "20"));
        assertThat(region().definition().maxEntries()).isEqualTo(20);
        assertThat(Amendment.by(region().definition())).contains("process ", MAX_ENTRIES);
        start(Map.of());
        assertThat(region().definition().maxEntries())
                .as("a node without the setting leaves it unchanged")
                .isEqualTo(20);
        start(Map.of(MAX_ENTRIES, "10", RegionSettings.PREFIX + REGION + ".max-entries", "unlimited"));
        assertThat(region().definition().isBounded()).isFalse();
    }

    @Test
    void aBoundForAllRegionsDoesNotReplaceOneForThisRegion() {
        start(Map.of(RegionSettings.PREFIX + REGION + ".max-entries", "5000"));
        start(Map.of(MAX_ENTRIES, "500"));
        assertThat(region().definition().maxEntries()).isEqualTo(5000);
    }

    @Test
    void logsTheChangeAndItsOrigin() {
        start(Map.of(MAX_ENTRIES, "10"));
        try (LogLines log = new LogLines("io.concordcache")) {
            start(Map.of(MAX_ENTRIES, "20"));
            assertThat(log.all())
                    .filteredOn(line -> line.contains(REGION))
                    .hasSize(1)
                    .first()
                    .asString()
                    .contains("max-entries 10 -> 20", "changed by", "process ");
        }
    }

    /** A class that is not the declared type of any attribute. */
    private record Point(int x, int y) implements Serializable {}

    /** Returns whether a cache with these settings accepts a value whose class is not explicitly allowed. */
    private boolean acceptsAnyClass(Map<String, ?> settings) {
        return ((ConcordRegionFactory) open(settings, Item.class)
                                .unwrap(SessionFactoryImplementor.class)
                                .getCache()
                                .getRegionFactory())
                        .values()
                        .write("r", 1, new Point(1, 2))
                != null;
    }

    @ParameterizedTest
    @CsvSource({
        "serialization.filter=strict, false",
        "serialization.filter=default, true",
        "serialization.filter=strict&serialization.allow=io.concordcache.hibernate.*, true"
    })
    void theStoresFilterApplies(String query, boolean taken) {
        assertThat(acceptsAnyClass(
                        Map.of(RegionSettings.PREFIX + "uri", "concord:local?cluster.name=following&" + query)))
                .isEqualTo(taken);
    }

    @Test
    void theSessionFactorysFilterTakesPrecedence() {
        String filter = RegionSettings.PREFIX + "serialization-filter";
        assertThat(acceptsAnyClass(Map.of(RegionSettings.PREFIX + "store", store)))
                .isTrue();
        assertThat(acceptsAnyClass(Map.of(RegionSettings.PREFIX + "store", store, filter, "strict")))
                .isFalse();
        String strict = "concord:local?cluster.name=following&serialization.filter=strict";
        assertThat(acceptsAnyClass(Map.of(RegionSettings.PREFIX + "uri", strict, filter, "off")))
                .isTrue();
    }
}
