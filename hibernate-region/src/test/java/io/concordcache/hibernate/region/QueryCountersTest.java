package io.concordcache.hibernate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueryCountersTest {
    private static final QueryCounters.Cause UNCACHED = new QueryCounters.Cause(MissReason.UNCACHED_QUERY, null);

    private final QueryCounters counters = new QueryCounters();

    @Test
    void keepsTheFrequentQueriesAmongAnyNumberOfOthers() {
        for (int i = 0; i < 50_000; i++) {
            counters.miss("once " + i, UNCACHED);
            if (i % 50 == 0) {
                counters.hit("frequent");
            }
        }
        assertThat(counters.counts())
                .hasSizeLessThanOrEqualTo(QueryCounters.MAX_QUERIES)
                .filteredOn(each -> each.sql().equals("frequent"))
                .singleElement()
                .extracting(QueryCounters.Counts::hits)
                .isEqualTo(1_000L);
    }

    @Test
    void admitsAQueryThatBecomesFrequentLater() {
        for (int i = 0; i < 100 * QueryCounters.MAX_QUERIES; i++) {
            counters.hit("early " + i % QueryCounters.MAX_QUERIES);
        }
        for (int i = 0; i < 5_000; i++) {
            counters.miss(i % 20 == 0 ? "late" : "once " + i, UNCACHED);
        }
        assertThat(counters.counts()).contains(new QueryCounters.Counts("late", 0, Map.of(UNCACHED, 250L)));
    }
}
