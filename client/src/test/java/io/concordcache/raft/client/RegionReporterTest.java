package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.wire.Request;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a client reports about its regions. */
class RegionReporterTest {
    private static final RegionUse USE = new RegionUse(1, 2, 3, 4, 5);

    private static Map<String, CacheUse> totals(RegionUse use) {
        return Map.of("hibernate:Item", new CacheUse(use), "orders", new CacheUse(7, 7, 0, 0));
    }

    @Test
    void reportsEachCountOnceAndNothingWhileIdle() {
        RegionReporter reporter = new RegionReporter();
        Request report = new Request.ReportingProbe(Map.of("hibernate:Item", USE));
        assertThat(reporter.nextProbe(totals(USE))).isEqualTo(report);
        assertThat(reporter.nextProbe(totals(USE))).isEqualTo(new Request.Probe(null));
        assertThat(reporter.nextProbe(totals(USE.plus(USE)))).isEqualTo(report);
    }

    @Test
    void aHugeReportDoesNotOverflowTheTotal() {
        assertThat(USE.plus(new RegionUse(Long.MAX_VALUE, 0, 0, 0, 0)).localHits())
                .isEqualTo(Long.MAX_VALUE);
    }
}
