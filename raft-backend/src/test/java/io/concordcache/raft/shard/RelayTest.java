package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RemoteGroup;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client reaches the home shard through a mapped port, and a firewall keeps it from the added shard. */
@Timeout(60)
@Tag("slow")
class RelayTest {
    private static ShardedCluster cluster;
    private static TcpProxy firewall;
    private static TcpProxy mapped;
    private static Bytes ofB;

    private TestCache cache;

    @BeforeAll
    static void start() throws IOException {
        Member listening = LocalCluster.freeMembers("b1").get(0);
        cluster = new ShardedCluster(
                1,
                settings -> !settings.cluster().self().id().equals("b1")
                        ? settings
                        : RecordCopier.with(
                                settings,
                                Map.of(
                                        "listen",
                                        InetSocketAddress.createUnresolved(listening.host(), listening.port()))));
        List<Member> b = cluster.startGroup("b").members();
        firewall = new TcpProxy(b.get(0).port(), listening);
        mapped = new TcpProxy(cluster.group("home").members().get(0));
        cluster.admin().add("b", b);
        cluster.awaitBalanced();
        TestCache.create(cluster.connect()).putAll();
        cluster.awaitBalanced();
        ofB = TestCache.keysOf(cluster.view(), "b").get(0);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        firewall.close();
        mapped.close();
    }

    private static ClientSettings settings() {
        return ClientSettings.of(TcpProxy.CLIENT_CLUSTER, List.of(mapped.address()));
    }

    @BeforeEach
    void connect() {
        firewall.blockClients();
        cache = TestCache.open(ShardClients.connect(settings()));
    }

    @AfterEach
    void disconnect() {
        cache.store().close();
    }

    private boolean isRelayed() {
        return ((RemoteGroup) cache.store().directory().connections().get(1).store()).isRelayed();
    }

    @Test
    void servesCallsAndStreams(@TempDir Path directory) {
        RoutingStore store = cache.store();
        assertThat(cache.getAll(TestCache.keys())).doesNotContainNull();
        Health health = Health.of(store);
        assertThat(health.healthy()).isTrue();
        assertThat(health.lastError()).contains("shard 'b'", "through the home shard");
        assertThat(store.keys(cache.id(), ReadLevel.LINEARIZABLE)).toIterable().hasSize(TestCache.KEYS);

        List<Bytes> heard = new CopyOnWriteArrayList<>();
        store.subscribe(cache.id(), change -> heard.add(change.key()));
        cache.fill(0, TestCache.KEYS, 100_000);
        assertThat(heard).containsExactlyInAnyOrderElementsOf(TestCache.keys());
        assertThat(Backup.take(store, directory.resolve("backup"), bytes -> {}).totalEntries())
                .isEqualTo(TestCache.KEYS);

        try (AdminClient home = AdminClient.connect(settings());
                AdminClient b = home.connectShard(cluster.group("b").members())) {
            assertThat(b.admin().status().leaderName()).isEqualTo("b1");
        }
    }

    @Test
    @Tag("long")
    void aShardThatIsDownFailsFastAndReturns() {
        assertThat(cache.get(ofB)).isNotNull();
        LocalCluster b = cluster.group("b");
        b.stop("b1");
        try {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThatThrownBy(() -> cache.get(ofB))
                            .hasMessageContainingAll("shard 'b'", "fail at once"));
        } finally {
            b.startMember(b.members().get(0));
        }
        await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> cache.get(ofB) != null);
    }

    @Test
    void aNearCacheIsInvalidated() {
        try (EntryReader reader = cache.store().reader(cache.id(), new NearBounds(100, Duration.ofSeconds(1)))) {
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> reader.get(ofB, ReadLevel.LINEARIZABLE) != null && reader.copyHits() > 0);

            long version = TestCache.open(cluster.connect()).put(ofB).afterVersion();

            assertThat(reader.get(ofB, ReadLevel.LINEARIZABLE).version()).isEqualTo(version);
        }
    }

    @Test
    void writesApplyOnceWhileTheRelayBreaksAndTheDirectRouteReturns() throws IOException {
        long version = cache.put(ofB).afterVersion();
        TestCache direct = TestCache.open(cluster.connect());
        int interrupted = 0;
        for (int i = 0; i < 10 || isRelayed(); i++) {
            long before = version;
            if (i < 5) {
                mapped.discardResponses();
            }
            var write = cache.store().submit(cache.put(ofB, new Condition.VersionIs(before)));
            if (i < 5) {
                await().until(() -> direct.get(ofB).version() != before);
                interrupted += write.isDone() ? 0 : 1; // after a stall, the client has reconnected by itself
                mapped.dropConnections();
            } else {
                firewall.admitClients();
            }
            Outcome outcome = write.join().get(0);
            assertThat(outcome.held()).isTrue();
            version = outcome.afterVersion();
        }
        assertThat(cache.get(ofB).version()).isEqualTo(version);
        assertThat(interrupted).isPositive();
    }
}
