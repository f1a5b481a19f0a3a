package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextCacheTest {
    @Test
    void textsWithLiteralsDisplaceEachOtherButNotOneInUse() {
        TextCache<String> cache = new TextCache<>(_ -> 1);
        cache.put("select ?", "plan");

        for (int i = 0; i < 50_000; i++) {
            cache.put("select " + i, "plan");
            assertThat(cache.get("select ?")).isNotNull();
        }

        assertThat(cache.get("select 30000")).isNull();
        assertThat(cache.get("select 49999")).isNotNull();
    }

    @Test
    void aHugeTextIsNotKept() {
        TextCache<String> cache = new TextCache<>(_ -> 1);
        String sql = "x".repeat(TextCache.MAX_WEIGHT);

        cache.put(sql, "plan");

        assertThat(cache.get(sql)).isNull();
    }
}
