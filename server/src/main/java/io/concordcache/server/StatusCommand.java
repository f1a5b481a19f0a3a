package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.admin.ClusterDiagnostics;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** The {@code concord status} command. */
@Command(
        name = "status",
        description = {
            "Shows the leader and the progress of each member. Works without a quorum; exits with 1 if there is no leader.",
            "On the home shard's servers it shows all shards, and exits with 1 if any has no leader.",
            "The second table shows each member's clients. Local hits came from their near caches, remote reads from the"
                    + " member. Unacknowledged invalidations delay writes.",
            "The last table shows each client. Its address needs the access role admin.",
            "memory: estimated heap use and the budget, memory.max; data: the replicated data and its limit.",
            "releases: unknown if the member does not respond."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  concord status", "  concord status --servers a:7800,b:7800 --output json"})
final class StatusCommand extends SingleServerCommand {
    /**
     * The status of one Raft group.
     *
     * @param clients the rows of the second table
     * @param eachClient the rows of the third table
     * @param summary the fields that its members share
     * @param error why it cannot serve; null if it has a leader
     */
    private record Report(
            List<Map<String, @Nullable Object>> members,
            List<Map<String, @Nullable Object>> clients,
            List<Map<String, @Nullable Object>> eachClient,
            Map<String, @Nullable Object> summary,
            @Nullable String error) {

        Report of(Topology.Shard shard) {
            Map<String, @Nullable Object> named = RecordPrinter.row("shard", shard.name());
            named.putAll(summary);
            return new Report(
                    members,
                    clients,
                    eachClient,
                    named,
                    error == null ? null : "shard '" + shard.name() + "': " + error);
        }
    }

    @Override
    int run(AdminClient server) {
        ClusterStatus status = server.admin().status();
        ShardIdentity identity = shardIdentity(server, status);
        List<Topology.Shard> shards = identity.topology().shards();
        Report first = report(server, status);
        List<Report> reports = new ArrayList<>(List.of(shards.size() > 1 ? first.of(shards.get(0)) : first));
        shards.stream()
                .filter(shard -> shard.id() != Topology.HOME && shard.state() != Topology.State.LOST)
                .forEach(shard -> reports.add(report(server, shard).of(shard)));
        printReports(reports);
        if (shards.size() > 1 && !identity.problem().isEmpty()) {
            target.printError("warning: " + identity.problem());
        }
        int code = 0;
        for (Report report : reports) {
            if (report.error != null) {
                target.printError(report.error);
                code = ExitCodes.FAILED;
            }
        }
        return code;
    }

    /** Returns that of a cluster without added shards if the topology is unknown. */
    private ShardIdentity shardIdentity(AdminClient server, ClusterStatus status) {
        if (status.leader() == null || status.featureLevel() < FeatureLevel.PARTITIONED_CACHES) {
            return ShardIdentity.NONE;
        }
        try {
            ShardIdentity identity = server.shardState().identity();
            return identity.isDataShard() ? ShardIdentity.NONE : identity;
        } catch (StoreException e) {
            target.printError("warning: added shards, if any, are not shown: " + e.getMessage());
            return ShardIdentity.NONE;
        }
    }

    private Report report(AdminClient home, Topology.Shard shard) {
        List<Member> servers = shard.servers().stream().map(Member::parse).toList();
        try (AdminClient server = home.connectShard(servers)) {
            return report(server, server.admin().status());
        } catch (StartException | StoreException e) {
            List<Map<String, @Nullable Object>> rows = servers.stream()
                    .map(server -> RecordPrinter.row("address", server.address(), "role", "unreachable"))
                    .toList();
            return new Report(rows, List.of(), List.of(), RecordPrinter.row(), String.valueOf(e.getMessage()));
        }
    }

    private Report report(AdminClient server, ClusterStatus status) {
        Map<String, String> releases = ConcordRelease.ofMembers(server.admin(), status);
        ClusterDiagnostics diagnostics = ClusterDiagnostics.of(server.admin(), status);
        List<String> warnings = diagnostics.warnings();
        return new Report(
                status.members().stream()
                        .map(member -> row(member, releases, diagnostics))
                        .toList(),
                status.members().stream().map(ClientColumns::table).toList(),
                diagnostics.clients().stream().map(ClientColumns::of).toList(),
                RecordPrinter.row(
                        "cluster-id",
                        status.id(),
                        "feature-level",
                        featureLevel(status, target.output()),
                        "features-off",
                        featuresOff(status),
                        "memory-warning",
                        status.memoryWarning(),
                        "reported-by",
                        server.member().name(),
                        "releases",
                        describeReleases(status, releases),
                        "elections-last-hour",
                        diagnostics.recentElections(),
                        "first-certificate-expires",
                        ClusterDiagnostics.firstExpiry(diagnostics.members().values().stream()
                                .flatMap(member -> member.certificates().stream())
                                .toList()),
                        "warnings",
                        warnings.isEmpty() ? null : String.join(" | ", warnings)),
                status.leader() == null
                        ? String.valueOf(Health.of(status, null, null).lastError())
                        : null);
    }

    private Map<String, @Nullable Object> row(
            MemberStatus member, Map<String, String> releases, ClusterDiagnostics diagnostics) {
        Map<String, @Nullable Object> row = RecordPrinter.row(
                "member", member.member().name(),
                "address", member.member().address(),
                "role", member.role().name().toLowerCase(Locale.ROOT),
                "term", member.term(),
                "last", member.lastIndex(),
                "applied", member.appliedIndex(),
                "snapshot", member.snapshotIndex() < 0 ? null : member.snapshotIndex(),
                "caches", member.caches(),
                "entries", member.entries());
        if (target.output().isJson()) {
            row.putAll(ClientColumns.json(member));
            row.putAll(MemoryColumns.json(member.memory()));
            row.put("warning", member.warning());
            row.put("problem", member.problem());
            row.put("release", releases.get(member.member().id()));
            row.put(
                    "certificate-expires",
                    diagnostics.firstExpiry(member.member().name()));
            row.put(
                    "client-list",
                    diagnostics.clients().stream()
                            .filter(client ->
                                    client.members().contains(member.member().name()))
                            .map(ClientColumns::of)
                            .toList());
        } else {
            row.putAll(MemoryColumns.table(member.memory()));
            row.put("problem", member.problem() == null ? member.warning() : member.problem());
        }
        return row;
    }

    /** Prints one table per shard, or one JSON array. */
    private void printReports(List<Report> reports) {
        RecordPrinter output = target.output();
        if (output.isJson()) {
            reports.forEach(report -> report.members.forEach(row -> row.putAll(report.summary)));
            output.printRecords(
                    reports.stream().flatMap(report -> report.members.stream()).toList(), "no members");
            return;
        }
        for (int i = 0; i < reports.size(); i++) {
            if (i > 0) {
                output.printBlankLine();
            }
            Report report = reports.get(i);
            output.printRecords(report.members, "no members");
            output.printBlankLine();
            output.printRecords(report.clients, "clients unknown", report.summary);
            if (!report.eachClient.isEmpty()) {
                output.printBlankLine();
                output.printRecords(report.eachClient, "");
            }
        }
    }

    /** Groups the members by release, such as {@code 0.7.0 (a, b), unknown (c)}. */
    private static String describeReleases(ClusterStatus status, Map<String, String> releases) {
        Map<String, String> names = new TreeMap<>();
        for (MemberStatus each : status.members()) {
            Member member = each.member();
            names.merge(releases.getOrDefault(member.id(), "unknown"), member.name(), (a, b) -> a + ", " + b);
        }
        return names.entrySet().stream()
                .map(release -> release.getKey() + " (" + release.getValue() + ")")
                .collect(Collectors.joining(", "));
    }

    private static @Nullable Object featureLevel(ClusterStatus status, RecordPrinter output) {
        if (status.knowsFeatureLevel()) {
            return status.featureLevel();
        }
        String when = status.leader() == null ? "without a leader" : "during the start";
        return output.isJson() ? null : "unknown " + when + " (at least " + status.featureLevel() + ")";
    }

    /** Returns the disabled features with a hint, or null if there are none or the level is unknown. */
    private static @Nullable String featuresOff(ClusterStatus status) {
        List<String> off = FeatureLevel.disabledAt(status.featureLevel());
        return off.isEmpty() || !status.knowsFeatureLevel()
                ? null
                : String.join(", ", off) + " (run: concord upgrade finalize)";
    }
}
