package io.concordcache.benchmarks.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What writes cost on an ordinary mapping, compared with the cheapest Ehcache setup that answers correctly. */
@Tag("slow")
class OrdinaryComparisonTest {
    private static OrdinaryComparison comparison;

    @BeforeAll
    static void measure() throws IOException {
        comparison = OrdinaryComparison.measure(
                CacheSetup.NONE,
                CacheSetup.SINGLE_NODE,
                CacheSetup.CLIENT,
                CacheSetup.EHCACHE,
                CacheSetup.EHCACHE_MANUAL);
    }

    @ParameterizedTest
    @CsvSource({"SINGLE_NODE, 1", "SINGLE_NODE, 5", "CLIENT, 1", "CLIENT, 5"})
    void answersCorrectlyWithAtMostAQuarterMoreSqlThanEhcache(CacheSetup concord, int writePercent) {
        Run ehcache = comparison.run(CacheSetup.EHCACHE_MANUAL, writePercent);
        Run run = comparison.run(concord, writePercent);

        assertThat(comparison.wrongAnswers(CacheSetup.EHCACHE_MANUAL, writePercent))
                .isEmpty();
        assertThat(comparison.wrongAnswers(concord, writePercent)).isEmpty();
        assertThat(run.statements())
                .as("Concord ran %s%nEhcache ran %s", run.statementCounts(), ehcache.statementCounts())
                .isLessThanOrEqualTo(ehcache.statements() * 5 / 4);
    }

    @Test
    void detectsTheStaleCollectionsOfDefaultEhcache() {
        assertThat(comparison.wrongAnswers(CacheSetup.EHCACHE, 5)).isNotEmpty();
    }

    @Test
    void countsStatementsOfEveryUncachedRequest() {
        assertThat(comparison.run(CacheSetup.NONE, 1).mix())
                .hasSize(2000)
                .noneMatch(response -> response.statements().isEmpty());
    }
}
