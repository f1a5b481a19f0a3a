package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PlanCacheTest {
    @Test
    void textsWithLiteralsDisplaceEachOtherButNotOneInUse() {
        PlanCache cache = new PlanCache();
        cache.put("select ?", WritePlan.NOTHING);

        for (int i = 0; i < 50_000; i++) {
            cache.put("select " + i, WritePlan.NOTHING);
            assertThat(cache.get("select ?")).isNotNull();
        }

        assertThat(cache.get("select 30000")).isNull();
        assertThat(cache.get("select 49999")).isNotNull();
    }

    @Test
    void aHugeTextIsNotKept() {
        PlanCache cache = new PlanCache();
        String sql = "x".repeat(PlanCache.MAX_WEIGHT);

        cache.put(sql, WritePlan.NOTHING);

        assertThat(cache.get(sql)).isNull();
    }
}
