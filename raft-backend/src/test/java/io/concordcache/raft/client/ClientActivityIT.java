package io.concordcache.raft.client;

import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.ClientActivity;
import java.time.Duration;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The status and the metrics show the clients of each member. */
@Timeout(120)
@Tag("slow")
class ClientActivityIT {

    private static long total(AdminClient operator, ToLongFunction<ClientActivity> figure) {
        return operator.admin().status().members().stream()
                .map(MemberStatus::activity)
                .mapToLong(figure)
                .sum();
    }

    @Test
    void countsClientsButNeitherMembersNorTheStatusCommand() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                AdminClient operator = AdminClient.connect(ClientSettings.of("concord", cluster.members()))) {
            long cache = create(cluster.follower());
            put(cluster.follower(), cache, "k", "v");
            assertThat(total(operator, ClientActivity::connected)).isZero();

            try (ClientStore client = ClientStore.connect(RecordCopier.with(
                    ClientSettings.of("concord", cluster.members().subList(0, 1)),
                    Map.of("readLeaseKeepAlive", Duration.ZERO)))) {
                assertThat(total(operator, ClientActivity::connected)).isEqualTo(1);
                assertThat(cluster.store("m1").metrics().clientActivity().connected())
                        .isEqualTo(1);

                EntryReader reader = client.reader(cache, new NearBounds(10, Duration.ofSeconds(1)));
                await().until(() -> reader.get(TextCache.bytes("k"), ReadLevel.LINEARIZABLE) != null
                        && total(operator, ClientActivity::localHits) > 0);
                assertThat(total(operator, ClientActivity::remoteReads)).isPositive();
                assertThat(client.metrics().clientActivity().localHits()).isPositive();
                assertThat(client.metrics().clientActivity().remoteReads()).isPositive();
                await().until(() -> total(operator, ClientActivity::lapsedLeases) > 0);
            }
            await().until(() -> total(operator, ClientActivity::connected) == 0);
        }
    }
}
