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
    private static CacheDefinition bound(DefinitionSource source, String layer, int maxEntries) {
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
            DefinitionSource operator, String operatorsLayer, String layer, long expected) {
        CacheDefinition existing = bound(operator, operatorsLayer, 1_000_000);
        DefinitionRequest opening = new DefinitionRequest(bound(DefinitionSource.APPLICATION, layer, 500), true);

        assertThat(opening.update(existing, existing).maxEntries()).isEqualTo(expected);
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
            DefinitionSource source, int inForce, int wanted, long expectedRequest) {
        CacheDefinition last = CacheProperty.MAX_ENTRIES.withOrigin(bound(DefinitionSource.CODE, "orders", 1000), null);
        DefinitionRequest opening = new DefinitionRequest(bound(source, "orders", wanted), true);

        assertThat(opening.update(last, bound(DefinitionSource.COMMAND, "orders", inForce))
                        .maxEntries())
                .isEqualTo(expectedRequest);
    }
}
