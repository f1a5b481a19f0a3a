package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client reports about its near caches, regions and roles. */
class UsageReporterTest {
    private static final RegionUse USE = new RegionUse(1, 2, 3, 4, 5);

    private final ClientCounters counters = new ClientCounters();
    private final List<RoleUse> roles = new ArrayList<>();
    private final List<Request> sent = new ArrayList<>();
    private RegionUse region = USE;
    private final UsageReporter reporter = new UsageReporter(counters, this::totals, () -> roles, (member, report) -> {
        sent.add(report);
        return new CompletableFuture<>();
    });

    private Map<String, CacheUse> totals() {
        return Map.of("hibernate:Item", new CacheUse(region), "orders", new CacheUse(7, 7, 0, 0, 0));
    }

    @Test
    void reportsEachCountOfARegionOnceAndNothingWhileIdle() {
        Request report = new StatusRequest.ReportingProbe(Map.of("hibernate:Item", USE));
        assertThat(reporter.nextProbe()).isEqualTo(report);
        assertThat(reporter.nextProbe()).isEqualTo(new PeerRequest.Probe(null));
        region = USE.plus(USE);
        assertThat(reporter.nextProbe()).isEqualTo(report);
    }

    @Test
    void aHugeReportDoesNotOverflowTheTotal() {
        assertThat(USE.plus(new RegionUse(Long.MAX_VALUE, 0, 0, 0, 0)).localHits())
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @Timeout(30)
    void closingSendsAllCountsAndNeedsNoResponse() {
        counters.openHitCounter(7).hits.add(3);
        reporter.reportBeforeClosing(new Member("m1", "localhost", 1));
        assertThat(sent).hasExactlyElementsOfTypes(StatusRequest.UsageReport.class, StatusRequest.ReportingProbe.class);
    }

    @Test
    void reportsEachReadOnceAlsoOfAClosedReader() {
        NearReadCounter reader = counters.openHitCounter(7);
        reader.hits.add(3);
        assertThat(reporter.nextReports())
                .containsExactly(new StatusRequest.UsageReport(Map.of(7L, new ReadCounts(3, 0)), List.of()));
        assertThat(reporter.nextReports()).isEmpty();

        reader.misses.add(2);
        counters.closeHitCounter(reader);
        assertThat(reporter.nextReports())
                .containsExactly(new StatusRequest.UsageReport(Map.of(7L, new ReadCounts(0, 2)), List.of()));
        assertThat(counters.localHits()).isEqualTo(5);
    }

    @Test
    void reportsTheIncreaseOfRolesInBoundedMessages() {
        for (int i = 0; i <= StatusRequest.UsageReport.MAX_ITEMS; i++) {
            roles.add(new RoleUse("r", "R" + i, 1, Map.of(), 0, 0));
        }
        assertThat(reporter.nextReports()).hasSize(2);
        assertThat(reporter.nextReports()).isEmpty();

        RoleUse wrong = new RoleUse("r", "R0", 0, Map.of(), 1, 1);
        roles.set(0, roles.get(0).plus(wrong));
        assertThat(reporter.nextReports()).containsExactly(new StatusRequest.UsageReport(Map.of(), List.of(wrong)));
    }
}
