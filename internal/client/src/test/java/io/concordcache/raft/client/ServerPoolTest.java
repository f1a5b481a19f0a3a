package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ServerPoolTest {
    private static List<Member> members(String... ids) {
        return Arrays.stream(ids).map(id -> new Member(id, "127.0.0.1", 1)).toList();
    }

    private static Response.ProbeResult here(long configurationIndex, String... ids) {
        List<Member> members = members(ids);
        return new Response.ProbeResult(
                MemberStatus.unreachable(members.get(0), ""),
                1,
                0,
                true,
                configurationIndex,
                members,
                null,
                members,
                List.of(),
                new Response.Details(ClusterId.NONE, 0));
    }

    private static Response.ProbeResult cluster(long id, int... ports) {
        return cluster(new ClusterId(id, 0), ports);
    }

    private static Response.ProbeResult cluster(ClusterId id, int... ports) {
        List<Member> members = Arrays.stream(ports)
                .mapToObj(port -> new Member("m" + port, "127.0.0.1", port))
                .toList();
        return new Response.ProbeResult(
                MemberStatus.unreachable(members.get(0), ""),
                1,
                0,
                true,
                100 * id.bootstrap(),
                members,
                null,
                members,
                List.of(),
                new Response.Details(id, 1));
    }

    private static void heard(ServerPool servers, Response.ProbeResult here, long now) {
        servers.updateMembers(here.member(), here, now);
    }

    @Test
    void theConfiguredAddressIsUsedUntilAnAdvertisedOneAnswersForTheSameCluster() {
        try (MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, Traces.none())) {
            Member mapped = Member.parse("127.0.0.1:9");
            ServerPool servers = new ServerPool(List.of(mapped), channels, () -> {});
            servers.updateMembers(mapped, cluster(1, 1, 2, 3), 0);
            assertThat(servers.known()).containsExactly(mapped);
            assertThat(servers.needsForwarding()).isTrue();

            heard(servers, cluster(2, 1, 2, 3), 1);
            assertThat(servers.known()).containsExactly(mapped);

            heard(servers, cluster(1, 1, 2, 3), 2);
            assertThat(servers.known()).extracting(Member::port).containsExactly(1, 2, 3);
            assertThat(servers.needsForwarding()).isFalse();
        }
    }

    @Test
    void acceptsAnotherClusterWhenItHasMostAddressesOrTheKnownOneIsSilent() {
        try (MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers = new ServerPool(members("a"), channels, () -> {});
            AtomicInteger changes = new AtomicInteger();
            servers.log().onNewLog(changes::incrementAndGet);
            heard(servers, cluster(1, 1, 2, 3), 0);

            heard(servers, cluster(2, 3, 4, 5), 1);
            assertThat(servers.known()).extracting(Member::port).containsExactly(1, 2, 3);
            heard(servers, cluster(3, 2, 3, 6), 1);
            assertThat(servers.known()).extracting(Member::port).containsExactly(2, 3, 6);
            heard(servers, cluster(2, 7), 1 + ServerPool.STALE.toNanos());
            assertThat(servers.known()).extracting(Member::port).containsExactly(7);
            assertThat(changes).hasValue(2);
        }
    }

    @Test
    void followsARecoveryAndIgnoresTheMembersThatItLeftBehind() {
        try (MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers = new ServerPool(members("a"), channels, () -> {});
            AtomicInteger changes = new AtomicInteger();
            servers.log().onNewLog(changes::incrementAndGet);
            heard(servers, cluster(new ClusterId(1, 1), 1, 2, 3), 0);
            heard(servers, cluster(new ClusterId(1, 2), 3), 1);
            heard(servers, cluster(new ClusterId(1, 1), 1, 2, 3), 2);
            assertThat(servers.known()).extracting(Member::port).containsExactly(3);
            assertThat(changes).hasValue(1);
        }
    }

    /** A lagging member knows an older list; so does a cluster that was recreated after the first had stopped. */
    @Test
    void acceptsAnOlderListWhenTheNewerOneIsStale() {
        try (MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers = new ServerPool(members("a"), channels, () -> {});
            long now = System.nanoTime();
            heard(servers, here(100, "b", "c"), now);
            heard(servers, here(3, "d"), now + ServerPool.STALE.toNanos() - 1);
            assertThat(servers.known()).isEqualTo(members("b", "c"));
            heard(servers, here(3, "d"), now + ServerPool.STALE.toNanos());
            assertThat(servers.known()).isEqualTo(members("d"));
        }
    }
}
