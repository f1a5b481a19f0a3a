package io.concordcache.benchmarks.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FixedRateWorkloadTest {
    private static final class MapCache implements CacheAdapter {
        private final Map<String, Object> values = new HashMap<>();

        @Override
        public Object get(String key) {
            return values.get(key);
        }

        @Override
        public void put(String key, Object value) {
            values.put(key, value);
        }

        @Override
        public void putAll(Map<String, Object> entries) {
            values.putAll(entries);
        }
    }

    @Test
    void anIntervalThatEndsBeforeTheFirstGetStillMeasuresOne() throws Exception {
        FixedRateWorkload.Result result = new FixedRateWorkload(100, 100, 1).run(new MapCache());

        assertThat(result.puts().latencies().getTotalCount()).isOne();
        assertThat(result.gets().latencies().getTotalCount()).isOne();
    }
}
