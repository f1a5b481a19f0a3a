package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a client reports about its near caches and roles. */
class UsageReporterTest {
    private final ClientCounters counters = new ClientCounters();
    private final List<RoleUse> roles = new ArrayList<>();
    private final UsageReporter reporter = new UsageReporter(counters, () -> roles);

    @Test
    void reportsEachReadOnceAlsoOfAClosedReader() {
        NearReadCounter reader = counters.openHitCounter(7);
        reader.hits.add(3);
        assertThat(reporter.nextReports())
                .containsExactly(new Request.UsageReport(Map.of(7L, new ReadCounts(3, 0)), List.of()));
        assertThat(reporter.nextReports()).isEmpty();

        reader.misses.add(2);
        counters.closeHitCounter(reader);
        assertThat(reporter.nextReports())
                .containsExactly(new Request.UsageReport(Map.of(7L, new ReadCounts(0, 2)), List.of()));
        assertThat(counters.localHits()).isEqualTo(5);
    }

    @Test
    void reportsTheIncreaseOfRolesInBoundedMessages() {
        for (int i = 0; i <= Request.UsageReport.MAX_ITEMS; i++) {
            roles.add(new RoleUse("r", "R" + i, 1, Map.of(), 0, 0));
        }
        assertThat(reporter.nextReports()).hasSize(2);
        assertThat(reporter.nextReports()).isEmpty();

        RoleUse wrong = new RoleUse("r", "R0", 0, Map.of(), 1, 1);
        roles.set(0, roles.get(0).plus(wrong));
        assertThat(reporter.nextReports()).containsExactly(new Request.UsageReport(Map.of(), List.of(wrong)));
    }
}
