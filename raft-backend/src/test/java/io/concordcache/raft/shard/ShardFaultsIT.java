package io.concordcache.raft.shard;

import static io.concordcache.raft.shard.TestCache.assertRejected;
import static io.concordcache.raft.shard.TestCache.key;
import static io.concordcache.raft.shard.TestCache.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Limits, refusals and failures of shards that are real Raft groups. */
@Tag("slow")
@Timeout(120)
class ShardFaultsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void directAccessIsRefusedAndAStoppedShardFailsOnlyItsKeys() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start("b")) {
            TestCache cache = TestCache.create(cluster.connect());
            cluster.awaitBalanced();
            cache.putAll();
            List<Bytes> ofB = TestCache.keysOf(cluster.view(), "b");
            List<Bytes> ofHome = TestCache.keysOf(cluster.view(), "home");
            refusesDirectAccess(cluster, cache);

            LocalCluster b = cluster.group("b");
            b.stop("b1");
            TestCache late = TestCache.open(cluster.connect());
            for (TestCache client : List.of(cache, late)) {
                assertThat(client.getAll(ofHome)).doesNotContainNull();
                assertThat(client.put(ofHome.get(0)).held()).isTrue();
                await().atMost(PATIENCE).until(() -> {
                    long began = System.nanoTime();
                    assertThatThrownBy(() -> client.get(ofB.get(0))).isInstanceOf(StoreUnavailableException.class);
                    return System.nanoTime() - began < Duration.ofMillis(200).toNanos();
                });
                assertThatThrownBy(() -> client.put(ofB.get(0))).hasMessageContaining("shard 'b'");
            }

            b.startMember(b.members().get(0));
            for (TestCache client : List.of(cache, late)) {
                await().atMost(PATIENCE)
                        .ignoreExceptionsInstanceOf(StoreUnavailableException.class)
                        .untilAsserted(() -> assertThat(client.getAll(keys())).doesNotContainNull());
            }
            for (Bytes key : List.of(ofB.get(0), ofHome.get(0))) {
                late.remove(key);
                long racing = cache.beginLoad(key);
                late.remove(key);
                assertThat(cache.endLoad(key, racing)).isFalse();
                late.remove(key);
                assertThat(cache.endLoad(key, cache.beginLoad(key))).isTrue();
            }

            cluster.group("home").stop("home1");
            await().atMost(PATIENCE).until(() -> cache.store().outage() != null);
            assertThat(cache.put(ofB.get(0)).held()).isTrue();
            assertThat(cache.getAll(ofB)).doesNotContainNull();
        }
    }

    @Test
    void theLogNamesTheShardThatIsDown() throws IOException {
        try (LogLines log = new LogLines("io.concordcache");
                ShardedCluster cluster = ShardedCluster.start("b")) {
            TestCache cache = TestCache.create(cluster.connect());
            cluster.awaitBalanced();
            cache.putAll();
            Bytes ofB = TestCache.keysOf(cluster.view(), "b").get(0);
            LocalCluster b = cluster.group("b");

            b.stop("b1");
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThatThrownBy(() -> cache.put(ofB)).isInstanceOf(StoreUnavailableException.class);
                assertThat(log.all()).anyMatch(line -> line.contains("Shard 'b' is unavailable"));
            });
            b.startMember(b.members().get(0));
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(log.all()).anyMatch(line -> line.contains("Shard 'b' is available again")));

            assertThat(log.all())
                    .anyMatch(line -> line.contains("a client of shard 'b' of cluster 'concord'"))
                    .noneMatch(line -> line.contains("The store is"));
        }
    }

    private static void refusesDirectAccess(ShardedCluster cluster, TestCache cache) {
        WriteCheck check = new WriteCheck(new Slot(cache.id(), key(0)), false, 0);
        try (ClientStore plain = ClientStore.connect(cluster.clientSettings())) {
            for (CacheStore direct : List.of(plain, cluster.group("home").store("home1"))) {
                List<ThrowingCallable> calls = List.of(
                        () -> direct.get(cache.id(), key(0), ReadLevel.LINEARIZABLE),
                        () -> direct.get(cache.id(), key(0), ReadLevel.EVENTUAL),
                        () -> direct.reader(cache.id(), new NearBounds(9, PATIENCE))
                                .get(key(0), ReadLevel.LINEARIZABLE),
                        () -> direct.getAll(cache.id(), keys(), ReadLevel.SESSION),
                        () -> direct.keys(cache.id(), ReadLevel.LINEARIZABLE),
                        () -> direct.execute(cache.put(key(0), Condition.ANY)),
                        () -> direct.execute(new Command.LockKey(cache.id(), key(0), 1)),
                        () -> direct.execute(new SoftLockCommand.SoftLock(
                                new LockId(1, 1), 1, List.of(), List.of(), List.of(), List.of(check))),
                        () -> direct.execute(new Command.Clear(cache.id())));
                assertThat(calls).allSatisfy(call -> assertRejected(call, Reason.PARTITIONED, "'big' is partitioned"));
            }
            assertRejected(() -> plain.subscribe(cache.id(), change -> {}), Reason.PARTITIONED, "'big' is partitioned");
        }
        try (RoutingStore misdirected = ShardClients.connect(ClientSettings.of(
                MemberSettings.DEFAULT_CLUSTER_NAME, cluster.group("b").members()))) {
            assertRejected(() -> TestCache.create(misdirected), Reason.PARTITIONED, "an added shard");
        }
    }

    @Test
    void theBoundIsDividedAmongTheShardsAndMovedEntriesAreEvicted() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start()) {
            TestCache cache = TestCache.create(cluster.connect(), 400);
            cache.fill(0, 400, 10);
            cluster.add("b");
            cluster.awaitBalanced();
            for (int from = 400; from < 2_400; from += 100) {
                cache.fill(from, from + 100, 10);
            }
            await().untilAsserted(() -> assertThat(cluster.view().states().values())
                    .allSatisfy(state ->
                            assertThat(state.partitions().get(0).entries()).isBetween(150L, 210L)));

            cluster.admin().remove("b");
            cluster.awaitBalanced();
            assertThat(cache.store().size(cache.id())).isBetween(300L, 400L);
            cache.fill(3_000, 4_000, 10);
            await().untilAsserted(
                            () -> assertThat(cache.store().size(cache.id())).isBetween(300L, 400L));

            CacheInfo now = cache.store().cache(TestCache.NAME);
            CacheDefinition old = now.definition();
            CacheDefinition smaller =
                    new CacheDefinition(old.name(), old.expiry(), 100, old.maxBytes(), old.attributes());
            cluster.add("c");
            cluster.awaitBalanced();
            cache.store().execute(new ControlCommand.CreateCache(Amendment.next(now, smaller, old, "a test")));
            await().untilAsserted(
                            () -> assertThat(cache.store().size(cache.id())).isBetween(50L, 100L));
        }
    }

    @Test
    void aFullTargetIsReportedAndItsRemovalLosesNothing() throws IOException {
        SizeLimits small = new SizeLimits(1 << 10, 1 << 20, 256 << 10, MemoryLimit.ofBytes(4 << 20));
        try (ShardedCluster cluster = new ShardedCluster(
                1,
                settings -> settings.cluster().self().id().equals("b1")
                        ? RecordCopier.with(settings, Map.of("limits", small))
                        : settings)) {
            TestCache cache = TestCache.create(cluster.connect());
            for (int from = 0; from < 1_000; from += 100) {
                cache.fill(from, from + 100, 10_000);
            }
            cluster.add("b");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.view()
                                    .states()
                                    .get(Topology.HOME)
                                    .identity()
                                    .problem())
                            .contains("shard 'b'", "memory.max"));
            assertThat(cache.getAll(keys())).doesNotContainNull();

            cluster.admin().remove("b");
            cluster.awaitBalanced();

            assertThat(cluster.view().topology().shards()).hasSize(1);
            assertThat(cluster.view().states().get(Topology.HOME).identity().problem())
                    .isEmpty();
            assertThat(cache.store().size(cache.id())).isEqualTo(1_000);
        }
    }

    @Test
    void theNextLeaderCompletesTheMovesAndRecordsAllMembersOfAShard() throws IOException {
        try (ShardedCluster cluster = new ShardedCluster(3, settings -> settings)) {
            TestCache cache = TestCache.create(cluster.connect());
            for (int from = 0; from < 1_000; from += 100) {
                cache.fill(from, from + 100, 4_000);
            }
            List<Entry> before = cache.getAll(keys());
            LocalCluster home = cluster.group("home");
            LocalCluster b = cluster.startGroup("b");
            String leader = home.leader();
            cluster.admin().add("b", b.members().subList(0, 1));
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> b.store("b1").shardState().partitions().stream()
                            .anyMatch(each -> each.partition().incoming() != null));
            home.stop(leader);

            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(StoreUnavailableException.class)
                    .until(() -> cluster.view().topology().isSettled());
            assertThat(cluster.view().isBalanced()).isTrue();
            assertThat(cache.store().size(cache.id())).isEqualTo(1_000);
            assertThat(cache.getAll(keys())).isEqualTo(before);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    cluster.view().topology().shard("b").servers())
                            .containsExactlyInAnyOrderElementsOf(
                                    b.members().stream().map(Member::address).toList()));
        }
    }
}
