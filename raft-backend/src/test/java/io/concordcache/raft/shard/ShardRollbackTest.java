package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.shard.route.ShardDirectory;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.ReadLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running client outlasts shards that restart from older directories. */
@Timeout(90)
@Tag("slow")
class ShardRollbackTest {
    @Test
    void sessionReadsListenersAndHealthRecover(@TempDir Path parent) throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start("b")) {
            TestCache cache = TestCache.create(cluster.connect());
            cluster.awaitBalanced();
            Bytes key = TestCache.keysOf(cluster.view(), "b").get(0);
            long older = cache.put(key).afterVersion();
            List<Change> heard = new CopyOnWriteArrayList<>();
            cache.store().subscribe(cache.id(), heard::add);
            LocalCluster b = cluster.group("b");
            Path copy = parent.resolve("copy");
            b.stop("b1");
            copy(b.directory("b1"), copy);
            assertOnlyUsersOfTheShardAreUnhealthy(cluster, cache);
            b.startMember(b.members().get(0));
            patiently().until(() -> Health.of(cache.store()).healthy());
            for (int i = 0; i < 100; i++) {
                cache.put(key);
            }

            b.stop("b1");
            Disks.delete(b.directory("b1"));
            copy(copy, b.directory("b1"));
            b.startMember(b.members().get(0));

            patiently().until(() -> Health.of(cache.store()).healthy());
            assertThat(cache.store().get(cache.id(), key, ReadLevel.SESSION).version())
                    .isEqualTo(older);
            heard.clear();
            patiently().until(() -> cache.put(key).held() && !heard.isEmpty());
        }
    }

    @Test
    void aNewGroupAtTheSameAddressGetsANewConnection() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start("b")) {
            ShardDirectory directory =
                    TestCache.create(cluster.connect()).store().directory();
            ShardConnection before = directory.connections().get(1);
            assertThat(before.refresh().join()).isNotNull();
            LocalCluster b = cluster.group("b");

            b.stop("b1");
            Disks.delete(b.directory("b1"));
            b.startMember(b.members().get(0));

            patiently().until(() -> directory.connections().get(1), now -> now != before && now.state() != null);
        }
    }

    private static void assertOnlyUsersOfTheShardAreUnhealthy(ShardedCluster cluster, TestCache user) {
        Health health = Health.of(user.store());
        assertThat(health.healthy()).isFalse();
        assertThat(health.lastError()).contains("shard 'b'");

        RoutingStore bystander = cluster.connect();
        assertThat(bystander.caches()).hasSize(1);
        assertThat(Health.of(bystander).healthy()).isTrue();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(30));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
