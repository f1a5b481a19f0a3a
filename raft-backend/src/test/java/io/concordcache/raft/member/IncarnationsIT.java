package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.fill;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that restart without their directories. */
@Timeout(180)
@Tag("slow")
class IncarnationsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path temporary;

    private static List<String> names(MemberStore store) {
        return store.admin().status().members().stream()
                .map(MemberStatus::member)
                .map(Member::name)
                .toList();
    }

    private static void assertServes(MemberStore store, int entries) {
        assertFilled(store, entries);
        long cache = Objects.requireNonNull(store.cache("c")).id();
        put(store, cache, "k0", "1");
        assertThat(get(store, cache, "k0", ReadLevel.LINEARIZABLE)).isEqualTo("1");
        put(store, cache, "k0", "v0");
    }

    /** One after the other, so that in the end every member has the original data only through replication. */
    @Test
    void eachMemberRejoinsWithAnEmptyDirectory() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 50);
            for (Member member : cluster.members()) {
                cluster.stop(member.id());
                Disks.delete(cluster.directory(member.id()));
                assertServes(cluster.startMember(member), 50);
            }
            for (MemberStore store : cluster.stores()) {
                assertThat(names(store)).containsExactly("m1", "m2", "m3");
                assertThat(store.metrics().member().leader()).isIn("m1", "m2", "m3");
                assertThat(store.admin().status().leaderName())
                        .isEqualTo(store.metrics().member().leader());
            }
            assertThat(cluster.store("m1").metrics().member().id()).isEqualTo("m1");
            assertThat(Health.of(cluster.store("m1")).healthy()).isTrue();
        }
    }

    /** Nothing is on disk, but the cluster keeps its data as long as a quorum is running. */
    @Test
    void aClusterInMemoryOutlivesEachOfItsMembers() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                3, on -> FilesFixture.snapshotsEach(MemberSettings.memory().with(on.cluster()), 100))) {
            fill(cluster.follower(), 250);
            for (Member member : cluster.members()) {
                cluster.stop(member.id());
                assertServes(cluster.startMember(member), 250);
            }
            assertThat(Files.exists(cluster.directory("m1"))).isFalse();
        }
    }

    /** A directory resumes the incarnation that began in it. */
    @Test
    void aLaterIncarnationResumesAfterARestart() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 20);
            Member member = cluster.members().get(0);
            cluster.stop("m1");
            Disks.delete(cluster.directory("m1"));
            cluster.startMember(member);
            List<MemberStatus> before = cluster.store("m2").admin().status().members();
            cluster.stop("m1");
            assertServes(cluster.startMember(member), 20);
            assertThat(cluster.store("m2").admin().status().members())
                    .extracting(MemberStatus::member)
                    .isEqualTo(before.stream().map(MemberStatus::member).toList());
        }
    }

    /** The replacement has another address, as in a recreated container; the old directory reappears later. */
    @Test
    void aReplacedMemberReportsItsReplacement() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 20);
            cluster.stop("m1");
            Member moved = new Member(
                    "m1", "127.0.0.1", LocalCluster.freeMembers("m1").get(0).port());
            List<Member> list =
                    List.of(moved, cluster.members().get(1), cluster.members().get(2));
            try (MemberStore store = MemberStore.start(MemberSettings.member(
                    Durability.DISK, temporary.resolve("new"), new ClusterSettings(moved, list, false)))) {
                assertServes(store, 20);
                assertThatThrownBy(() -> cluster.startMember(cluster.members().get(0)))
                        .isInstanceOf(StartException.class)
                        .hasMessageContaining(moved.address())
                        .hasMessageContaining("took the place of m1")
                        .hasMessageContaining(cluster.directory("m1").toString());
                assertServes(store, 20);
            }
        }
    }

    /** Two wait for the third, which has the data, until it is lost as well. */
    @Test
    void aClusterThatLostAllDataRestartsEmpty() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 5);
            for (Member member : cluster.members()) {
                cluster.stop(member.id());
            }
            Disks.delete(cluster.directory("m1"));
            try (MemberStore third =
                    MemberStore.open(cluster.settings(cluster.members().get(2), false))) {
                Thread first = new Thread(() -> assertThatThrownBy(
                                () -> cluster.startMember(cluster.members().get(0)))
                        .isInstanceOf(StartException.class));
                first.start();
                await().atMost(PATIENCE)
                        .until(() -> String.valueOf(ClusterSettings.idIn(cluster.directory("m1")))
                                .startsWith("m1+"));
                first.interrupt();
                first.join(PATIENCE.toMillis());
                assertThat(first.isAlive()).isFalse();
                assertThat(third.current().members()).containsAll(cluster.members());
            }
            Disks.delete(cluster.directory("m2"));
            Disks.delete(cluster.directory("m3"));
            List<CompletableFuture<MemberStore>> starts = cluster.members().stream()
                    .map(member -> CompletableFuture.supplyAsync(
                            () -> cluster.startMember(member), task -> new Thread(task).start()))
                    .toList();
            for (CompletableFuture<MemberStore> start : starts) {
                assertThat(start).succeedsWithin(PATIENCE);
            }
            assertThat(cluster.store("m1").caches()).isEmpty();
        }
    }

    /**
     * Two members lose their directories at once. The third continues after a recovery, and readmits them whenever they
     * return.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSurvivorContinuesAfterARecovery(boolean waited) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 30);
            await().atMost(PATIENCE).untilAsserted(() -> assertFilled(cluster.store("m3"), 30));
            assertThatThrownBy(() -> cluster.store("m3").admin().recover())
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("nothing to recover");
            cluster.stop("m1");
            cluster.stop("m2");
            Disks.delete(cluster.directory("m1"));
            Disks.delete(cluster.directory("m2"));
            MemberStore left = cluster.store("m3");
            List<CompletableFuture<MemberStore>> starts = new ArrayList<>();
            Runnable startLost = () -> cluster.members()
                    .subList(0, 2)
                    .forEach(member -> starts.add(CompletableFuture.supplyAsync(
                            () -> cluster.startMember(member), task -> new Thread(task).start())));
            if (waited) {
                startLost.run();
            }
            await().atMost(PATIENCE).until(() -> left.admin().status().leader() == null);
            left.admin().recover();
            if (!waited) {
                startLost.run();
            }
            for (CompletableFuture<MemberStore> start : starts) {
                assertThat(start).succeedsWithin(PATIENCE);
            }
            for (MemberStore store : cluster.stores()) {
                assertServes(store, 30);
                assertThat(names(store)).containsExactly("m1", "m2", "m3");
            }
            cluster.stop("m3"); // its data is with the others now
            assertServes(cluster.store("m1"), 30);
        }
    }

    @Test
    @DisplayName("two instances with the name of one member")
    void twoInstancesOfOneNameAreRefused() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 20);
            Member second = new Member(
                    "m1", "127.0.0.1", LocalCluster.freeMembers("m1").get(0).port());
            List<Member> list =
                    List.of(second, cluster.members().get(1), cluster.members().get(2));
            assertThatThrownBy(() -> MemberStore.start(MemberSettings.member(
                            Durability.DISK, temporary.resolve("second"), new ClusterSettings(second, list, false))))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the member " + cluster.members().get(0) + " is running")
                    .hasMessageContaining("a unique name");
            for (MemberStore store : cluster.stores()) {
                assertServes(store, 20);
            }
        }
    }

    @Test
    void aRunningMemberDetectsItsRemoval() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            create(cluster.follower());
            String leader = cluster.leader();
            String removed = "m1".equals(leader) ? "m2" : "m1";
            cluster.store(leader).admin().removeMember(removed);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    cluster.store(removed).metrics().member().problem())
                            .contains("was removed from the cluster"));
            assertThat(names(cluster.store(leader))).hasSize(2).doesNotContain(removed);
        }
    }

    @Test
    void aMemberRejoinsAfterLosingItsDirectoryTwice() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 20);
            for (int i = 0; i < 3; i++) {
                cluster.stop("m2");
                Disks.delete(cluster.directory("m2"));
                assertServes(cluster.startMember(cluster.members().get(1)), 20);
            }
            assertThat(Files.exists(cluster.directory("m2"))).isTrue();
            assertThat(names(cluster.store("m1"))).containsExactly("m1", "m2", "m3");
        }
    }
}
