package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.concord.ConcordServerSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreMetrics;
import java.util.List;
import java.util.stream.IntStream;

/** The servers that Concord's clients read from. A client would choose one at random, which moves throughput by a quarter. */
enum ClientPlacement {
    FOLLOWERS("each instance reads from a follower of its own, until a server fails"),
    LEADER("both instances read from the leader, until a server fails");

    private static final int LEADING_SERVER = 2;
    private static final String LEADER_ID = ConcordServerSubject.id(LEADING_SERVER);

    final String description;

    ClientPlacement(String description) {
        this.description = description;
    }

    int serverOf(int instance) {
        return this == LEADER ? LEADING_SERVER : instance;
    }

    static void moveLeadership(Column column) {
        try (AdminClient client = connect(column)) {
            if (!LEADER_ID.equals(client.admin().status().leaderName())) {
                client.admin().transferLeadership(LEADER_ID);
            }
        }
    }

    /** Fails if another server leads, or one grants more leases than it should have clients. */
    void check(Column column) throws BenchmarkFailedException {
        try (AdminClient client = connect(column)) {
            ClusterStatus status = client.admin().status();
            if (!LEADER_ID.equals(status.leaderName())
                    || status.members().stream().anyMatch(server -> hasOtherClients(server, column))) {
                throw new BenchmarkFailedException("a failover has moved the leader or a client of the column " + column
                        + "; repeat the run on an idle machine");
            }
        }
    }

    private boolean hasOtherClients(ClusterStatus.MemberStatus server, Column column) {
        long expected = IntStream.range(0, column.instances())
                .mapToObj(instance -> ConcordServerSubject.id(serverOf(instance)))
                .filter(server.member().name()::equals)
                .count();
        StoreMetrics.LeasedClients clients = server.clients();
        return clients != null && clients.leases() > expected;
    }

    private static AdminClient connect(Column column) {
        Member server =
                new Member(LEADER_ID, NodeAssignment.HOST, column.ports().get(LEADING_SERVER));
        return AdminClient.connect(ClientSettings.of("concord", List.of(server)));
    }
}
