package io.concordcache.raft.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheDefinitionTest {
    @ParameterizedTest
    @CsvSource({
        "orders, true",
        "flags-of-countries, true",
        "flags, false",
        "spring-sessions, false",
        "spring-sessions-shop, false"
    })
    void theBudgetEvictsFromBoundedCachesExceptSessionsAndFlags(String name, boolean isEvictable) {
        CacheDefinition bounded = new CacheDefinition(name, ExpiryRule.ETERNAL, 10_000, 64 << 20, new TreeMap<>());

        assertThat(bounded.isEvictableForBudget()).isEqualTo(isEvictable);
        assertThat(CacheDefinition.named(name).isEvictableForBudget()).isFalse();
    }
}
