package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store is healthy only if it can serve a linearizable read now. */
@Timeout(120)
@Tag("slow")
class ReadinessIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void aFollowerThatCannotApplyTheLogIsNotReady() throws Exception {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore leader = cluster.store(cluster.leader());
            MemberStore follower = cluster.follower();
            long cache = leader.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            await().atMost(PATIENCE).until(() -> Health.of(follower).healthy());
            var _ = follower.subscribe(cache, change -> {
                blocked.complete(null);
                released.join();
            });
            try {
                Bytes key = Bytes.wrap(new byte[] {1});
                Command put = new Command.Write(cache, key, Condition.ANY, new Mutation.Put(key, Expiry.ETERNAL));
                leader.execute(put);
                blocked.join();
                leader.execute(put);

                Health health = Health.of(follower);

                assertThat(health.healthy()).isFalse();
                assertThat(health.lastError()).contains("linearizable read");
            } finally {
                released.complete(null);
            }
            await().atMost(PATIENCE).until(() -> Health.of(follower).healthy());
        }
    }

    @Test
    void aMemberIsNotReadyUntilItsStartHasReturned() throws Exception {
        List<Member> alone = LocalCluster.freeMembers("m1");
        List<Health> whileStarting = new ArrayList<>();
        try (MemberStore store = MemberStore.start(
                MemberSettings.memory().with(new ClusterSettings(alone.get(0), alone, false)),
                opened -> whileStarting.add(Health.of(opened)))) {
            assertThat(whileStarting).singleElement().satisfies(health -> {
                assertThat(health.healthy()).isFalse();
                assertThat(health.lastError()).isNotBlank();
            });
            assertThat(Health.of(store).healthy()).isTrue();
        }
    }

    @Test
    void theCheckOfAClientDoesNotWaitForTheOperationTimeout() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            ClientSettings defaults = ClientSettings.of("concord", cluster.members());
            try (ClientStore client = ClientStore.connect(new ClientSettings(
                    defaults.clusterName(), defaults.servers(), null, null, Duration.ofHours(1), defaults.limits()))) {
                assertThat(Health.of(client).healthy()).isTrue();
                cluster.stop("m1");

                Health health = Health.of(client);

                assertThat(health.healthy()).isFalse();
                assertThat(health.lastError()).containsAnyOf("is unreachable", "does not respond");
            }
        }
    }
}
