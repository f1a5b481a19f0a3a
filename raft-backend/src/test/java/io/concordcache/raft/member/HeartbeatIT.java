package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.TestCa;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow transfers and slow handshakes neither cause elections nor stop writes. */
@Timeout(120)
@Tag("slow")
class HeartbeatIT {
    private static final TestCa AUTHORITY = new TestCa("authority");

    private final List<TcpProxy> proxies = new ArrayList<>();

    private LocalCluster startBehindProxies(boolean hasTls) throws IOException {
        List<Member> ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        for (int i = 0; i < 3; i++) {
            proxies.add(TcpProxy.forMember(ports, i));
        }
        return LocalCluster.start(
                ports.subList(0, 3),
                settings -> TcpProxy.behindProxy(
                        hasTls ? LocalCluster.withTls(settings, AUTHORITY, security -> security) : settings, ports));
    }

    @AfterEach
    void closeProxies() throws IOException {
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
    }

    /**
     * The entry takes two seconds to reach a follower, as with a slow network. With TLS it must wait for the handshake
     * of the heartbeat connection, which is slow on a busy machine.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntryThatOutlastsTheElectionTimeoutCausesNoElection(boolean hasTls) throws Exception {
        System.gc(); // a later collection of earlier tests' garbage would pause all three members at once
        try (LocalCluster cluster = startBehindProxies(hasTls)) {
            long cache = TextCache.create(cluster.store("m1"));
            MemberStore leader = cluster.store(cluster.leader());
            long term = leader.admin().status().term();
            proxies.forEach(proxy -> proxy.delayNextHandshake(Duration.ofMillis(500)));

            TextCache.put(leader, cache, "k", "x".repeat(3_000_000));

            assertThat(leader.admin().status().term()).isEqualTo(term);
            assertThat(proxies).extracting(TcpProxy::bytesDuringDelay).allMatch(bytes -> bytes < 100_000);
            assertThat(TextCache.get(cluster.follower(), cache, "k", ReadLevel.LINEARIZABLE))
                    .hasSize(3_000_000);
        }
    }

    @Test
    void aFollowerForwardsALargeWriteAlthoughSmallCallsTimeOutBehindIt() throws Exception {
        try (LocalCluster cluster = startBehindProxies(false)) {
            long cache = TextCache.create(cluster.store("m1"));
            MemberStore follower = cluster.follower();

            TextCache.put(follower, cache, "k", "x".repeat(3_000_000));

            assertThat(TextCache.get(follower, cache, "k", ReadLevel.LINEARIZABLE))
                    .hasSize(3_000_000);
        }
    }

    @Test
    void handshakesThatOutlastTheElectionTimeoutDoNotPreventAFailover() throws Exception {
        try (LocalCluster cluster = startBehindProxies(true)) {
            long cache = TextCache.create(cluster.store("m1"));
            String leader = cluster.leader();
            MemberStore survivor = cluster.store(leader.equals("m1") ? "m2" : "m1");
            proxies.forEach(proxy -> proxy.delayEachHandshake(Duration.ofMillis(1_400)));

            stopWithoutTransfer(cluster, leader);
            TextCache.put(survivor, cache, "k", "v");

            assertThat(TextCache.get(survivor, cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v");
        }
    }

    private static void stopWithoutTransfer(LocalCluster cluster, String id) {
        RatisMember server = cluster.store(id).current();
        cluster.store(id).components().replicaSupervisor.close();
        server.close();
        cluster.stop(id);
    }

    /** A successor that began its handshakes after the transfer would step down before they end. */
    @Test
    void handshakesThatOutlastTheElectionTimeoutCostAGracefulShutdownNoFurtherElection() throws Exception {
        try (LocalCluster cluster = startBehindProxies(true)) {
            long cache = TextCache.create(cluster.store("m1"));
            String leader = cluster.leader();
            MemberStore survivor = cluster.store(leader.equals("m1") ? "m2" : "m1");
            long term = cluster.store(leader).current().term();
            proxies.forEach(proxy -> proxy.delayEachHandshake(Duration.ofMillis(1_400)));

            cluster.stop(leader);
            TextCache.put(survivor, cache, "k", "v");

            assertThat(survivor.current().term()).isEqualTo(term + 1);
        }
    }
}
