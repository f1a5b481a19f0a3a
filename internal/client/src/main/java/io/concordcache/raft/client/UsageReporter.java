package io.concordcache.raft.client;

import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Reports the reads that no member sees: those of a client's near caches, Hibernate regions and roles. Each count is sent once, so a lost or
 * rejected report is not repeated. Thread-safe.
 */
final class UsageReporter {
    private static final long LAST_REPORT_MILLIS = 100;

    private final ClientCounters counters;
    private final Supplier<Map<String, CacheUse>> caches;
    private final Supplier<List<RoleUse>> roles;
    private final BiFunction<Member, Request, CompletableFuture<?>> sender;

    /** By cache name and role. */
    private final Map<List<String>, RoleUse> reportedRoles = new HashMap<>();

    private Map<String, CacheUse> reportedCaches = Map.of();

    UsageReporter(
            ClientCounters counters,
            Supplier<Map<String, CacheUse>> caches,
            Supplier<List<RoleUse>> roles,
            BiFunction<Member, Request, CompletableFuture<?>> sender) {
        this.counters = counters;
        this.caches = caches;
        this.roles = roles;
        this.sender = sender;
    }

    /** Reports to a member that has just responded, so that counts outlast an outage. */
    void report(Member responding) {
        var _ = send(responding, nextReports());
    }

    /** Keeps the counts of a short job, and waits only briefly for that. */
    void reportBeforeClosing(Member member) {
        List<Request> reports = new ArrayList<>(nextReports());
        if (nextProbe() instanceof StatusRequest.ReportingProbe regions) {
            reports.add(regions);
        }
        try {
            send(member, reports).get(LAST_REPORT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | StoreException e) {
            // only statistics are lost
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<Void> send(Member member, List<Request> reports) {
        return CompletableFuture.allOf(
                reports.stream().map(report -> sender.apply(member, report)).toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the client's periodic probe, with the regions' counts since the last one if there are any. */
    synchronized Request nextProbe() {
        Map<String, CacheUse> totals = caches.get();
        Map<String, RegionUse> added = new HashMap<>();
        totals.forEach((cache, use) -> {
            CacheUse before = reportedCaches.getOrDefault(cache, CacheUse.NONE);
            added.put(cache, use.region().since(before.region()));
        });
        added.values().removeIf(RegionUse.NONE::equals);
        reportedCaches = totals;
        return added.isEmpty() ? new PeerRequest.Probe(null) : new StatusRequest.ReportingProbe(added);
    }

    /** Returns the counts since the last call. Roles have their own reports, because the id of a destroyed cache may fail one. */
    synchronized List<Request> nextReports() {
        List<Request> reports = new ArrayList<>();
        Map<Long, ReadCounts> nearReads = counters.takeNearReads();
        if (!nearReads.isEmpty()) {
            reports.add(new StatusRequest.UsageReport(nearReads, List.of()));
        }
        List<RoleUse> added = new ArrayList<>();
        for (RoleUse total : roles.get()) {
            RoleUse before = reportedRoles.put(List.of(total.cacheName(), total.role()), total);
            RoleUse increase = before == null ? total : total.since(before);
            if ((increase.hits() | increase.totalMisses() | increase.verifiedHits() | increase.wrongHits()) != 0) {
                added.add(increase);
            }
        }
        for (int from = 0; from < added.size(); from += StatusRequest.UsageReport.MAX_ITEMS) {
            int to = Math.min(added.size(), from + StatusRequest.UsageReport.MAX_ITEMS);
            reports.add(new StatusRequest.UsageReport(Map.of(), added.subList(from, to)));
        }
        return reports;
    }
}
