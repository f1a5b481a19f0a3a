package io.concordcache.server;

import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.admin.ClusterDiagnostics;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The clients of a member as fields of {@code concord status}; unknown figures are null. */
final class ClientColumns {

    private ClientColumns() {}

    static Map<String, @Nullable Object> table(MemberStatus member) {
        LeasedClients clients = member.clients();
        Map<String, @Nullable Object> row =
                RecordPrinter.row("member", member.member().name());
        row.putAll(activity(member.activity()));
        row.putAll(RecordPrinter.row(
                "active-leases",
                clients == null ? null : clients.leases(),
                "cached-keys",
                clients == null ? null : clients.copies(),
                "invalidations",
                clients == null ? null : clients.drops(),
                "unacknowledged",
                clients == null ? null : clients.waiting()));
        return row;
    }

    static Map<String, @Nullable Object> json(MemberStatus member) {
        LeasedClients clients = member.clients();
        Map<String, @Nullable Object> row = RecordPrinter.row(
                "clients",
                clients == null ? null : clients.leases(),
                "copies",
                clients == null ? null : clients.copies(),
                "drops",
                clients == null ? null : clients.drops(),
                "awaited",
                clients == null ? null : clients.waiting());
        row.putAll(activity(member.activity()));
        return row;
    }

    static Map<String, @Nullable Object> of(ClusterDiagnostics.Client client) {
        return RecordPrinter.row(
                "client", client.address(),
                "release", client.release(),
                "connected-to", String.join(",", client.members()),
                "delays-writes", client.delaysWrites(),
                "longest-delay-ms", client.writeDelayMillis(),
                "certificate-expires", ClusterDiagnostics.firstExpiry(client.certificates()));
    }

    private static Map<String, @Nullable Object> activity(@Nullable ClientActivity activity) {
        return RecordPrinter.row(
                "connected-clients",
                activity == null ? null : activity.connected(),
                "local-hits",
                activity == null ? null : activity.localHits(),
                "remote-reads",
                activity == null ? null : activity.remoteReads(),
                "lapsed-leases",
                activity == null ? null : activity.lapsedLeases());
    }
}
