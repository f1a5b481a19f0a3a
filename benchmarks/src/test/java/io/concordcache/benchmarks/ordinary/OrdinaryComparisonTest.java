package io.concordcache.benchmarks.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.InMemoryDatabase;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class OrdinaryComparisonTest extends OrdinaryContract {
    @BeforeAll
    void measure() {
        comparison = OrdinaryComparison.measure(
                InMemoryDatabase::new,
                CacheSetup.NONE,
                CacheSetup.SINGLE_NODE,
                CacheSetup.CLIENT,
                CacheSetup.EHCACHE,
                CacheSetup.EHCACHE_MANUAL);
    }

    @Test
    void detectsTheStaleCollectionsOfDefaultEhcache() {
        assertThat(comparison.wrongAnswers(CacheSetup.EHCACHE, 5)).isNotEmpty();
    }
}
