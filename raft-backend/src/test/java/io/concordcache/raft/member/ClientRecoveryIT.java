package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A running client continues after a recovery that has lost writes which it had seen. */
@Timeout(120)
@Tag("slow")
class ClientRecoveryIT {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @Test
    void sessionReadsContinueOnALaggingSurvivor() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(
                        ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, cluster.members()))) {
            long cache = create(client);
            put(cluster.store("m1"), cache, "k", "kept");
            cluster.stop("m1");
            for (int i = 0; i < 100; i++) {
                put(client, cache, "k", "lost");
            }
            EntryReader near = client.reader(cache, new NearBounds(10, Duration.ofHours(1)));
            awaitHit(near, "lost");
            cluster.stop("m2");
            cluster.stop("m3");

            Member survivor = cluster.members().get(0);
            CompletableFuture<?> started =
                    CompletableFuture.runAsync(() -> cluster.startMember(survivor), task -> new Thread(task).start());
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                try (AdminClient operator = AdminClient.connect(
                        ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, List.of(survivor)))) {
                    operator.admin().recover();
                }
            });
            started.join();

            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> get(client, cache, "k", ReadLevel.SESSION).equals("kept"));
            awaitHit(near, "kept");
            put(client, cache, "k", "new");
            assertThat(near.get(bytes("k"), ReadLevel.SESSION).value()).isEqualTo(bytes("new"));
        }
    }

    @Test
    void aRollingRestartIsNoRollback() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(
                        ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, cluster.members()))) {
            long cache = create(client);
            for (Member member : cluster.members()) {
                client.admin().snapshot(member.id());
                cluster.stop(member.id());
                put(client, cache, "k", member.id());
                cluster.startMember(member);
                assertThat(get(client, cache, "k", ReadLevel.SESSION)).isEqualTo(member.id());
            }
            assertThat(client.rollbacks()).isZero();
        }
    }

    private static void awaitHit(EntryReader near, String value) {
        await().atMost(PATIENCE).until(() -> {
            long hits = near.copyHits();
            return near.get(bytes("k"), ReadLevel.SESSION).value().equals(bytes(value)) && near.copyHits() > hits;
        });
    }
}
