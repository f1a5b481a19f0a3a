package io.concordcache.raft.client;

import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reports the reads that no member sees: those of a client's near caches and Hibernate roles. Each count is sent once, so a lost or
 * rejected report is not repeated. Thread-safe.
 */
final class UsageReporter {
    private final ClientCounters counters;
    private final Supplier<List<RoleUse>> roles;

    /** By cache name and role. */
    private final Map<List<String>, RoleUse> reported = new HashMap<>();

    UsageReporter(ClientCounters counters, Supplier<List<RoleUse>> roles) {
        this.counters = counters;
        this.roles = roles;
    }

    /** Returns the counts since the last call. Roles have their own reports, because the id of a destroyed cache may fail one. */
    synchronized List<Request> nextReports() {
        List<Request> reports = new ArrayList<>();
        Map<Long, ReadCounts> nearReads = counters.takeNearReads();
        if (!nearReads.isEmpty()) {
            reports.add(new Request.UsageReport(nearReads, List.of()));
        }
        List<RoleUse> added = new ArrayList<>();
        for (RoleUse total : roles.get()) {
            RoleUse before = reported.put(List.of(total.cacheName(), total.role()), total);
            RoleUse increase = before == null ? total : total.since(before);
            if ((increase.hits() | increase.totalMisses() | increase.verifiedHits() | increase.wrongHits()) != 0) {
                added.add(increase);
            }
        }
        for (int from = 0; from < added.size(); from += Request.UsageReport.MAX_ITEMS) {
            int to = Math.min(added.size(), from + Request.UsageReport.MAX_ITEMS);
            reports.add(new Request.UsageReport(Map.of(), added.subList(from, to)));
        }
        return reports;
    }
}
