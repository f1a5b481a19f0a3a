package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.definition.CacheProperty;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application opens a cache whose bound an operator, or release 0.2.0, has set. */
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
        DefinitionRequest opening = new DefinitionRequest(bound(CacheResolver.Source.APPLICATION, layer, 500), true);

        assertThat(CacheResolver.update(existing, existing, opening).maxEntries())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "APPLICATION, 1000, 500, 1000",
        "HIBERNATE, 1000, 500, 1000",
        "CODE, 1000, 500, 1000",
        "APPLICATION, 1000, 2000, 2000",
        "APPLICATION, 5000, 2000, 1000",
        "APPLICATION, 500, 500, 500"
    })
    void aBoundWithoutAnOriginIsReplacedOnlyIfThatEvictsNothing(
            CacheResolver.Source source, int inForce, int wanted, long expectedRequest) {
        CacheDefinition last =
                CacheProperty.MAX_ENTRIES.withOrigin(bound(CacheResolver.Source.CODE, "orders", 1000), null);
        DefinitionRequest opening = new DefinitionRequest(bound(source, "orders", wanted), true);

        assertThat(CacheResolver.update(last, bound(CacheResolver.Source.COMMAND, "orders", inForce), opening)
                        .maxEntries())
                .isEqualTo(expectedRequest);
    }
}
