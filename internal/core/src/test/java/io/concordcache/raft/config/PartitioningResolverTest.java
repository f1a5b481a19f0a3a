package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.CacheDefinition;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitioningResolverTest {
    private static final SettingsLoader LOADER = new SettingsLoader(Map.of(), Map.of());

    /** Nothing connects. */
    private static CacheDefinition ofClient(String cache, String layer, boolean value) {
        URI uri = URI.create("concord://127.0.0.1:7800?caches." + layer + ".partitioned=" + value);
        return CacheResolver.specifiedBy(
                DefinitionSource.APPLICATION,
                LOADER.load(uri, PartitioningResolverTest.class.getClassLoader(), null),
                cache);
    }

    private static CacheDefinition ofServer(String cache, String layer, boolean value) {
        return ServerSettings.load(LOADER, null, Map.of("caches." + layer + ".partitioned", String.valueOf(value)))
                .definition(cache);
    }

    @ParameterizedTest
    @CsvSource({"other, false, true", "default, false, false", "orders, false, false", "ord*, true, true"})
    void theApplicationTakesPrecedenceOverTheServer(String layer, boolean value, boolean expected) {
        CacheDefinition merged =
                CacheResolver.merge(ofClient("orders", layer, value), ofServer("orders", "orders", true));

        assertThat(merged.isPartitioned()).isEqualTo(expected);
    }

    @Test
    void aCommandTakesPrecedenceOverTheServer() {
        CacheDefinition given = CacheDefinition.named("orders").withPartitioned(true);

        assertThat(CacheResolver.merge(given, ofServer("orders", "orders", false))
                        .isPartitioned())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"flags", "spring-sessions", "spring-sessions-shop", "hibernate:Item"})
    void defaultsAndPatternsSkipHomeOnlyCachesAndTheirNamesAreRefused(String cache) {
        assertThat(ofClient(cache, "default", true).isPartitioned()).isFalse();
        assertThat(ofServer(cache, "*", true).isPartitioned()).isFalse();
        assertThatThrownBy(() -> ofServer(cache, cache, true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("caches." + cache + ".partitioned", "stay on the home shard");
    }

    @ParameterizedTest
    @CsvSource({"hibernate:Item, Item", "toggles, toggles"})
    void aRegionNameOrACustomNameIsRefusedWhenTheCacheIsOpened(String cache, String layer) {
        assertThat(PartitioningResolver.onHomeShard(ofServer(cache, "default", true))
                        .isPartitioned())
                .isFalse();
        assertThatThrownBy(() -> PartitioningResolver.onHomeShard(ofServer(cache, layer, true)))
                .hasMessageContainingAll("caches." + layer + ".partitioned", "stay on the home shard");
    }
}
