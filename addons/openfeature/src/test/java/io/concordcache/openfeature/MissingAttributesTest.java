package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that are evaluated without the attributes that they use. */
class MissingAttributesTest {
    private static final ConcordCachingProvider CACHING = new ConcordCachingProvider();

    private final CacheManager manager =
            CACHING.getCacheManager(URI.create("concord:local?cluster.name=missing-attributes"), null);

    @AfterAll
    static void close() {
        CACHING.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'<': [{'var': 'build'}, 500]}                  | true  | false | 1
            {'>': [{'var': 'build'}, 500]}                  | false | false | 0
            {'==': [{'var': 'beta'}, false]}                | true  | false | 1
            {'!=': [{'var': 'orders'}, 0]}                  | false | true  | 1
            {'==': [{'var': 'plan'}, null]}                 | true  | true  | 0
            {'<': [{'var': ['build', 0]}, 500]}             | true  | true  | 0
            {'or': [{'<': [{'var': 'build'}, 500]}, true]}  | true  | true  | 0
            {'ends_with': [{'var': 'mail'}, 'example.com']} | true  | false | 1
            {'fractional': [['true', 1]]}                   | true  | false | 0
            """)
    void theModeDecidesAndAChangedComparisonIsLoggedOnce(
            String rule, boolean byDefault, boolean strictly, int warnings) {
        List<String> lines = new ArrayList<>();
        Logger logger = Logger.getLogger(ConcordFeatureProvider.class.getName());
        logger.setFilter(line -> {
            lines.add(line.getMessage());
            return false;
        });
        try {
            assertEvaluates(new ConcordFeatureProvider(manager, "flags", MissingAttributes.STRICT), rule, strictly);
            assertThat(lines).isEmpty();
            assertEvaluates(new ConcordFeatureProvider(manager), rule, byDefault);
            assertThat(lines).hasSize(warnings).allMatch(line -> line.contains("'banner'"));
        } finally {
            logger.setFilter(null);
        }
    }

    private void assertEvaluates(ConcordFeatureProvider provider, String rule, boolean expected) {
        provider.initialize(null);
        try {
            String flag =
                    "{'variants': {'true': true, 'false': false}, 'defaultVariant': 'true', 'targeting': " + rule + "}";
            manager.getCache("flags").put("banner", flag.replace('\'', '"'));
            for (int i = 0; i < 2; i++) {
                assertThat(provider.getBooleanEvaluation("banner", false, null).getValue())
                        .isEqualTo(expected);
            }
        } finally {
            provider.shutdown();
        }
    }
}
