package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A majority of the members have lost their data. */
@Timeout(180)
@Tag("slow")
class LostMajorityIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static MemberSettings startingEmpty(MemberSettings settings) {
        ClusterSettings of = settings.cluster();
        return settings.with(new ClusterSettings(
                of.self(),
                of.members(),
                false,
                ClusterSettings.ALL,
                Duration.ofSeconds(2),
                LostMajorityPolicy.START_EMPTY));
    }

    private static CompletableFuture<MemberStore> begin(LocalCluster cluster, int number) {
        return CompletableFuture.supplyAsync(
                () -> cluster.startMember(cluster.members().get(number - 1)), task -> new Thread(task).start());
    }

    private static void assertWhole(LocalCluster cluster, int entries) {
        for (MemberStore store : cluster.stores()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(store.admin().status().members())
                            .extracting(MemberStatus::member)
                            .extracting(Member::name)
                            .containsExactly("m1", "m2", "m3"));
            assertFilled(store, entries);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("a member with old data returns after the cluster has restarted empty")
    void theRemainingMembersBootstrapAnEmptyCluster(boolean inMemory) throws Exception {
        UnaryOperator<MemberSettings> kept = inMemory
                ? on -> startingEmpty(MemberSettings.memory().with(on.cluster()))
                : LostMajorityIT::startingEmpty;
        try (LocalCluster cluster = LocalCluster.start(3, kept)) {
            fill(cluster.follower(), 20);
            cluster.stop("m1");
            cluster.stop("m2");
            cluster.stop("m3");
            Disks.delete(cluster.directory("m1"));
            Disks.delete(cluster.directory("m2"));
            CompletableFuture<MemberStore> first = begin(cluster, 1);
            CompletableFuture<MemberStore> second = begin(cluster, 2);
            assertThat(first).succeedsWithin(PATIENCE);
            assertThat(second).succeedsWithin(PATIENCE);
            assertThat(cluster.store("m1").caches()).isEmpty();
            fill(cluster.store("m2"), 30);
            assertThat(begin(cluster, 3)).succeedsWithin(PATIENCE); // with its data, if it had a disk
            assertWhole(cluster, 30);
            assertThatThrownBy(() -> cluster.store("m1").admin().removeMember("m3"))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("lost-majority");
        }
    }

    /** The third member keeps running, and its users continue with the new cluster. */
    @Test
    void aMemberWithDataDiscardsItAndJoins() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, LostMajorityIT::startingEmpty)) {
            fill(cluster.follower(), 20);
            MemberStore third = cluster.store("m3");
            assertFilled(third, 20);
            cluster.stop("m1");
            cluster.stop("m2");
            Disks.delete(cluster.directory("m1"));
            Disks.delete(cluster.directory("m2"));
            for (CompletableFuture<MemberStore> start : List.of(begin(cluster, 1), begin(cluster, 2))) {
                assertThat(start).succeedsWithin(PATIENCE);
            }
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(third.caches()).isEmpty());
            fill(third, 30);
            assertWhole(cluster, 30);
        }
    }

    /** A member that has returned waits for the others, which then lose their directories too. */
    @Test
    void aClusterThatIsLostOneByOneRestartsEmpty() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 5);
            cluster.stop("m2");
            cluster.stop("m3");
            cluster.stop("m1");
            Disks.delete(cluster.directory("m1"));
            CompletableFuture<MemberStore> first;
            try (MemberStore third =
                    MemberStore.open(cluster.settings(cluster.members().get(2), false))) {
                assertThat(third.current().members()).hasSize(3);
                first = begin(cluster, 1);
                await().atMost(PATIENCE)
                        .until(() -> String.valueOf(ClusterSettings.idIn(cluster.directory("m1")))
                                .startsWith("m1+"));
            }
            Disks.delete(cluster.directory("m2"));
            Disks.delete(cluster.directory("m3"));
            for (CompletableFuture<MemberStore> start : List.of(begin(cluster, 2), begin(cluster, 3), first)) {
                assertThat(start).succeedsWithin(PATIENCE);
            }
            fill(cluster.store("m1"), 5);
            assertWhole(cluster, 5);
        }
    }
}
