package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.CacheDefinition;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application opens a cache whose bound an operator has set. */
class OperatorSettingsTest {
    private static CacheDefinition bound(CacheResolver.Source source, String layer, int maxEntries) {
        URI uri = URI.create("concord:local?caches." + layer + ".max-entries=" + maxEntries);
        return CacheResolver.specifiedBy(
                source,
                new SettingsLoader(Map.of(), Map.of())
                        .load(uri, OperatorSettingsTest.class.getClassLoader(), new Properties()),
                "orders");
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER, orders, default, 1000000",
        "SERVER, orders, ord*, 1000000",
        "COMMAND, orders, ord*, 1000000",
        "SERVER, default, default, 500",
        "SERVER, orders, orders, 500"
    })
    void onlyASettingForTheCacheReplacesOne(
            CacheResolver.Source operator, String operatorsLayer, String layer, long expected) {
        CacheDefinition existing = bound(operator, operatorsLayer, 1_000_000);
        DefinitionRequest opening =
                new DefinitionRequest(bound(CacheResolver.Source.APPLICATION, layer, 500), true, Set.of());

        assertThat(CacheResolver.update(existing, existing, opening).maxEntries())
                .isEqualTo(expected);
    }
}
