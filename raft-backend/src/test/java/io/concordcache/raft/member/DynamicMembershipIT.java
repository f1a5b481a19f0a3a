package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dynamic membership: members join and leave without a command. */
@Timeout(240)
@Tag("slow")
class DynamicMembershipIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration AWAY = Duration.ofSeconds(3);
    /** Each client refreshes its member list within this time. */
    private static final Duration CLIENTS_ASK = Duration.ofSeconds(3);
    /** How long a stopped member may still appear responsive. */
    private static final Duration SEEMS_THERE = Duration.ofMillis(1500);

    private static MemberSettings inMemory(Member self, List<Member> members, boolean joining) {
        return MemberSettings.memory().with(new ClusterSettings(self, members, joining, 3, AWAY));
    }

    private static LocalCluster threeInMemory() throws Exception {
        return LocalCluster.start(
                3, on -> inMemory(on.cluster().self(), on.cluster().members(), false));
    }

    private static MemberStore come(LocalCluster cluster, String name) throws Exception {
        Member member = LocalCluster.freeMembers(name).get(0);
        return MemberStore.start(inMemory(member, with(cluster, member), true));
    }

    private static List<Member> with(LocalCluster cluster, Member newcomer) {
        return Stream.concat(cluster.members().stream(), Stream.of(newcomer)).toList();
    }

    private static void awaitEnd(Duration passes) {
        long began = System.nanoTime();
        await().until(() -> System.nanoTime() - began > passes.toNanos());
    }

    private static long count(MemberStore store, Role... roles) {
        return store.admin().status().members().stream()
                .map(MemberStatus::role)
                .filter(List.of(roles)::contains)
                .count();
    }

    private static void assertVotersAndReplicas(MemberStore store, int voters, int replicas) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            ClusterStatus status = store.admin().status();
            assertThat(status.members().stream().filter(member -> member.problem() == null))
                    .as("%s", status)
                    .hasSize(voters + replicas);
            assertThat(count(store, Role.LEADER, Role.FOLLOWER))
                    .as("%s", status)
                    .isEqualTo(voters);
            assertThat(count(store, Role.REPLICA)).as("%s", status).isEqualTo(replicas);
        });
    }

    /** Scales from three members to six and down to one: no data is lost, and every member reads and writes alike. */
    @Test
    void membersJoinAndLeaveWithoutACommand() throws Exception {
        List<MemberStore> came = new ArrayList<>();
        try (LocalCluster cluster = threeInMemory();
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            fill(cluster.follower(), 50);
            long cache = Objects.requireNonNull(cluster.store("m1").cache("c")).id();
            for (String name : List.of("m4", "m5", "m6")) {
                MemberStore store = come(cluster, name);
                came.add(store);
                assertFilled(store, 50);
                assertThat(Health.of(store).healthy()).isTrue();
            }
            assertVotersAndReplicas(came.get(0), 3, 3);
            for (int i = 0; i < 200; i++) {
                MemberStore writer = i % 2 == 0 ? came.get(i % 3) : cluster.store("m" + (1 + i % 3));
                put(writer, cache, "k0", "n" + i);
                assertThat(get(came.get((i + 1) % 3), cache, "k0", ReadLevel.LINEARIZABLE))
                        .isEqualTo("n" + i);
                assertThat(get(cluster.store("m" + (1 + (i + 1) % 3)), cache, "k0", ReadLevel.LINEARIZABLE))
                        .isEqualTo("n" + i);
            }
            await().atMost(PATIENCE).until(() -> {
                get(came.get(1), cache, "k0", ReadLevel.LINEARIZABLE);
                return came.get(1).metrics().member().leased();
            });
            put(came.get(0), cache, "k0", "v0");
            awaitEnd(CLIENTS_ASK); // the member list
            for (String name : List.of("m1", "m2", "m3")) {
                cluster.stop(name);
                assertFilled(came.get(2), 50);
            }
            assertVotersAndReplicas(came.get(0), 3, 0);
            assertThat(get(client, cache, "k7", ReadLevel.LINEARIZABLE)) // all of its initial servers are gone
                    .isEqualTo("v7");
            came.remove(2).close();
            assertFilled(came.get(0), 50);
            came.remove(1).close();
            assertFilled(came.get(0), 50);
            put(came.get(0), cache, "k1", "alone");
            assertVotersAndReplicas(came.get(0), 1, 0);
        } finally {
            came.forEach(MemberStore::close);
        }
    }

    /** Addresses appear in DNS one by one, so each member may start with a different seed list. */
    @Test
    void membersWithPartialSeedListsBootstrapTogether() throws Exception {
        List<Member> all = LocalCluster.freeMembers("m1", "m2", "m3", "m4");
        List<CompletableFuture<MemberStore>> starts = all.stream()
                .map(self -> CompletableFuture.supplyAsync(
                        () -> MemberStore.start(inMemory(self, all.subList(0, self.equals(all.get(0)) ? 3 : 4), false)),
                        task -> new Thread(task).start()))
                .toList();
        try {
            MemberStore last = starts.get(3).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            fill(last, 50);
            assertVotersAndReplicas(last, 3, 1);
            assertFilled(starts.get(0).get(PATIENCE.toSeconds(), TimeUnit.SECONDS), 50);
        } finally {
            starts.forEach(start -> start.thenAccept(MemberStore::close));
        }
    }

    @Test
    @DisplayName("addresses of members that no longer exist")
    void aNewMemberWithAStaleSeedListIsAdmitted() throws Exception {
        try (LocalCluster cluster = threeInMemory()) {
            fill(cluster.follower(), 50);
            Member self = LocalCluster.freeMembers("m4").get(0);
            List<Member> found = Stream.of(
                            cluster.members(), LocalCluster.freeMembers("old1", "old2", "old3", "old4"), List.of(self))
                    .flatMap(List::stream)
                    .toList();
            try (MemberStore store = MemberStore.start(inMemory(self, found, false))) {
                assertFilled(store, 50);
                assertVotersAndReplicas(store, 3, 1);
            }
        }
    }

    @Test
    void aNewMemberDoesNotWaitForAnUnreachableLearner(@TempDir Path directory) throws Exception {
        Duration patience = Duration.ofMinutes(2);
        try (LocalCluster cluster = LocalCluster.start(
                3,
                on -> on.with(
                        new ClusterSettings(on.cluster().self(), on.cluster().members(), false, 3, patience)))) {
            fill(cluster.follower(), 50);
            Member fourth = LocalCluster.freeMembers("m4").get(0);
            MemberStore.start(MemberSettings.member(
                            Durability.DISK,
                            directory.resolve("m4"),
                            new ClusterSettings(fourth, with(cluster, fourth), true, 3, patience)))
                    .close(); // one with a disk keeps its place
            awaitEnd(SEEMS_THERE);
            CompletableFuture<MemberStore> fifth = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return come(cluster, "m5");
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    task -> new Thread(task).start());
            try (MemberStore store = fifth.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                assertFilled(store, 50);
            }
        }
    }

    /** Repeatedly, the only voter shuts down and a learner takes over. */
    @Test
    void theLastVoterHandsOverToALearner() throws Exception {
        List<Member> first = LocalCluster.freeMembers("m1");
        MemberStore last = MemberStore.start(
                MemberSettings.memory().with(new ClusterSettings(first.get(0), first, false, 1, AWAY)));
        try {
            fill(last, 50);
            Member before = first.get(0);
            for (int i = 2; i < 6; i++) {
                Member next = LocalCluster.freeMembers("m" + i).get(0);
                MemberStore came = MemberStore.start(
                        MemberSettings.memory().with(new ClusterSettings(next, List.of(before, next), true, 1, AWAY)));
                assertVotersAndReplicas(came, 1, 1);
                last.close();
                last = came;
                before = next;
                assertServes(last);
            }
        } finally {
            last.close();
        }
    }

    /**
     * With disks, a member that stays unreachable is replaced and rejoins empty; one that returns soon keeps its place.
     */
    @Test
    void anUnreachableVoterIsReplacedAndRejoinsAsALearner() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                3,
                on -> on.with(
                        new ClusterSettings(on.cluster().self(), on.cluster().members(), false, 3, AWAY)))) {
            fill(cluster.follower(), 50);
            cluster.stop("m2");
            assertServes(cluster.startMember(cluster.members().get(1)));
            assertThat(cluster.store("m2").admin().status().members())
                    .extracting(member -> member.member().isLaterIncarnation())
                    .containsOnly(false);
            try (MemberStore fourth = come(cluster, "m4")) {
                assertVotersAndReplicas(fourth, 3, 1);
                cluster.stop("m1");
                assertVotersAndReplicas(fourth, 3, 0);
                assertServes(fourth);
                assertServes(cluster.startMember(cluster.members().get(0)));
                assertVotersAndReplicas(fourth, 3, 1);
                assertThat(cluster.store("m1").metrics().member().role()).isEqualTo(Role.REPLICA);
            }
            assertServes(cluster.store("m1"));
            assertVotersAndReplicas(cluster.store("m1"), 3, 0);
        }
    }

    /** The second stop cannot be told from a shutdown of all, so the last member waits for the command. */
    @Test
    void aClusterWithDisksShrinksToOneByRecovery() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                3,
                on -> on.with(
                        new ClusterSettings(on.cluster().self(), on.cluster().members(), false, 3, AWAY)))) {
            fill(cluster.follower(), 50);
            cluster.stop("m3");
            assertServes(cluster.store("m1"));
            cluster.stop("m2");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(Health.of(cluster.store("m1")).lastError())
                                    .contains("concord members recover --servers "
                                            + cluster.members().get(0).address()));
            cluster.store("m1").admin().recover();
            assertServes(cluster.store("m1"));
            for (Member back : cluster.members().subList(1, 3)) {
                assertServes(cluster.startMember(back));
            }
            assertVotersAndReplicas(cluster.store("m1"), 3, 0);
        }
    }

    /** Its users keep the same store, listeners and readers. */
    @Test
    void aMemberReplacedWhileRunningRejoins() throws Exception {
        try (LocalCluster cluster = threeInMemory();
                MemberStore fourth = come(cluster, "m4")) {
            fill(fourth, 50);
            assertVotersAndReplicas(fourth, 3, 1);
            MemberStore m1 = cluster.store("m1");
            long cache = Objects.requireNonNull(m1.cache("c")).id();
            EntryReader reader = m1.reader(cache, null);
            Queue<Bytes> heard = new ConcurrentLinkedQueue<>();
            var _ = m1.subscribe(cache, change -> heard.add(change.key()));
            String before = m1.admin().status().members().stream()
                    .map(status -> status.member().id())
                    .filter(id -> id.startsWith("m1"))
                    .findFirst()
                    .orElseThrow();
            fourth.admin().removeMember("m1");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(fourth.admin().status().members())
                            .filteredOn(status -> status.role().follows())
                            .extracting(status -> status.member().name())
                            .contains("m1"));
            assertThat(m1.metrics().member().id()).isEqualTo("m1");
            assertThat(fourth.admin().status().members())
                    .extracting(status -> status.member().id())
                    .doesNotContain(before);
            put(fourth, cache, "k7", "after");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(heard).contains(TextCache.bytes("k7")));
            // It applies the log a moment before it serves again.
            Entry read = await().atMost(PATIENCE)
                    .ignoreException(StoreUnavailableException.class)
                    .until(() -> reader.get(TextCache.bytes("k7"), ReadLevel.LINEARIZABLE), any -> true);
            assertThat(Objects.requireNonNull(read).value()).isEqualTo(TextCache.bytes("after"));
            put(m1, cache, "k7", "v7");
            assertServes(m1);
        }
    }

    /** Each presents a certificate that the others accept, and no list names the fourth member. */
    @Test
    @Tag("system")
    void newMembersOfATlsClusterAreAdmitted(@TempDir Path files) throws Exception {
        TestCa authority = new TestCa("authority");
        UnaryOperator<MemberSettings> secured = on -> {
            Member self = on.cluster().self();
            try {
                return on.with(SecuritySettings.of(
                        authority.write(files.resolve(self.name()), authority.issue(self.name(), self.host()))));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        List<Member> members = List.of(
                LocalCluster.freeMember("m1", "127.0.0.1"),
                LocalCluster.freeMember("m2", "127.0.0.2"),
                LocalCluster.freeMember("m3", "127.0.0.3"));
        Member fourth = LocalCluster.freeMember("m4", "127.0.0.4");
        try (LocalCluster cluster = LocalCluster.start(
                        members, on -> secured.apply(inMemory(on.cluster().self(), members, false)));
                MemberStore store = MemberStore.start(secured.apply(inMemory(
                        fourth,
                        Stream.concat(members.stream(), Stream.of(fourth)).toList(),
                        true)))) {
            fill(store, 50);
            assertVotersAndReplicas(store, 3, 1);
            cluster.stop("m1");
            assertVotersAndReplicas(store, 3, 0);
            assertServes(store);
        }
    }

    private static void assertServes(MemberStore store) {
        assertFilled(store, 50);
        long cache = Objects.requireNonNull(store.cache("c")).id();
        put(store, cache, "k0", "1");
        assertThat(get(store, cache, "k0", ReadLevel.LINEARIZABLE)).isEqualTo("1");
        put(store, cache, "k0", "v0");
    }
}
