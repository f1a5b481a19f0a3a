package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three servers of the previous release that are still at feature level 3. */
@Timeout(300)
@Tag("system")
class UnfinalizedUpgradeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<Member> members = LocalCluster.freeMembers(3);
    private final ClientSettings client = ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, members);
    private final List<Child> servers = new ArrayList<>();
    private final List<MemberStore> upgraded = new CopyOnWriteArrayList<>();
    private long cache;

    @TempDir
    private Path directory;

    @BeforeEach
    void startPreviousRelease() {
        List<String> built = Commands.run("../faults/previous").lines().toList();
        for (Member member : members) {
            List<String> command = Jvm.command(
                    "-cp",
                    built.get(built.size() - 1) + "/lib/*",
                    "io.concordcache.server.Main",
                    "server",
                    "--members=" + members.stream().map(Member::toString).collect(Collectors.joining(",")),
                    "--member=" + member.id(),
                    "--directory=" + directory.resolve(member.id()),
                    "--feature-level=3");
            servers.add(Child.start(command, directory.resolve(member.id() + ".log"), Map.of()));
        }
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            try (CacheStore store = ShardClients.connect(client)) {
                assertThat(store.admin().status().featureLevel()).isEqualTo(3);
                cache = TextCache.create(store);
                TextCache.put(store, cache, "k", "v");
            }
        });
    }

    @AfterEach
    void stop() {
        Child.killAll(servers);
        upgraded.forEach(MemberStore::close);
    }

    private CompletableFuture<MemberStore> upgrade(int index) {
        return upgrade(new ClusterSettings(members.get(index), members, false));
    }

    private CompletableFuture<MemberStore> upgrade(ClusterSettings cluster) {
        MemberSettings settings = MemberSettings.member(
                Durability.DISK, directory.resolve(cluster.self().id()), cluster);
        return CompletableFuture.supplyAsync(
                () -> MemberStore.start(settings, upgraded::add), task -> new Thread(task).start());
    }

    private void assertServes(CacheStore store) {
        assertThat(store.shardState().level()).isEqualTo(FeatureLevel.MINIMUM);
        assertThat(TextCache.get(store, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
    }

    @Test
    void membersAndClientsDoNotServeUntilTheClusterIsFinalized() {
        servers.get(2).kill();
        CompletableFuture<MemberStore> waiting = upgrade(2);

        try (CacheStore operator = ShardClients.connect(client)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    operator.admin().status().members().get(2).problem())
                            .contains(
                                    "needs a finalized cluster",
                                    "feature level 3",
                                    "m1 runs 0.7.0",
                                    "concord upgrade finalize"));
            assertThatThrownBy(() -> ClientStore.connect(new ClientSettings(
                            client.clusterName(), members, null, null, Duration.ofSeconds(3), SizeLimits.DEFAULT)))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("feature level 3", "concord upgrade finalize");
            assertThat(waiting).isNotDone();

            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .untilAsserted(operator.admin()::finalizeUpgrade);
        }

        assertServes(waiting.join());
        try (ClientStore store = ClientStore.connect(client)) {
            assertServes(store);
        }
    }

    @Test
    @Tag("long")
    void aStoppedClusterRisesAlthoughItsMembersStillHaveTheSettingJoin() {
        Child.killAll(servers);

        List<CompletableFuture<MemberStore>> started = members.stream()
                .map(member -> upgrade(new ClusterSettings(member, members, true)))
                .toList();

        await().atMost(Duration.ofSeconds(25))
                .ignoreExceptions()
                .untilAsserted(() -> started.forEach(store -> assertServes(store.join())));
    }

    @Test
    @Tag("long")
    void aStoppedClusterRisesByItselfEvenWithoutOneMember() {
        Child.killAll(servers);

        List.of(upgrade(0), upgrade(1)).forEach(started -> assertServes(started.join()));
        assertServes(upgrade(2).join());
    }
}
