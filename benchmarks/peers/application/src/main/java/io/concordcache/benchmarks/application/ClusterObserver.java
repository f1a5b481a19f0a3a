package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.concord.ConcordServerSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.util.List;

/** Asks the leader of a column's cluster. The last server leads in every run, because the leader's place changes the figures. */
record ClusterObserver(Column column) {
    static final int LEADER = 2;

    private static final String LEADER_ID = ConcordServerSubject.id(LEADER);

    void moveLeadership() {
        try (AdminClient client = connect()) {
            if (!LEADER_ID.equals(client.admin().status().leaderName())) {
                client.admin().transferLeadership(LEADER_ID);
            }
        }
    }

    /** Returns the status of the leader, and fails if a failover has changed what is measured. */
    ClusterStatus.MemberStatus leader() throws BenchmarkFailedException {
        try (AdminClient client = connect()) {
            ClusterStatus status = client.admin().status();
            return status.members().stream()
                    .filter(server -> server.member().name().equals(LEADER_ID) && LEADER_ID.equals(status.leaderName()))
                    .findFirst()
                    .orElseThrow(() -> new BenchmarkFailedException("a failover has moved the leader of the column "
                            + column + "; repeat the run on an idle machine"));
        }
    }

    /** Returns how many clients have chosen to read from the leader. */
    long clientsOfLeader() throws BenchmarkFailedException {
        LeasedClients clients = leader().clients();
        return clients == null ? 0 : clients.leases();
    }

    private AdminClient connect() {
        Member server =
                new Member(LEADER_ID, NodeAssignment.HOST, column.ports().get(LEADER));
        return AdminClient.connect(ClientSettings.of("concord", List.of(server)));
    }
}
