package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.member.rpc.LeaderPreferenceHandler;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Clients that prefer the leader read there, up to a bound, and follow it. */
@Timeout(120)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeaderPreferenceIT {
    private static final int KEYS = 50;
    private static final NearBounds BOUNDS = new NearBounds(100, Duration.ofSeconds(1));

    private final List<ClientStore> clients = new ArrayList<>();
    private LocalCluster cluster;
    private long cache;

    @BeforeAll
    void start() throws IOException {
        cluster = LocalCluster.start(3);
        cache = TextCache.create(cluster.store("m1"));
        IntStream.range(0, KEYS).forEach(key -> TextCache.put(cluster.store("m1"), cache, "k" + key, "v"));
    }

    @AfterEach
    void closeClients() {
        clients.forEach(ClientStore::close);
        clients.clear();
        eventually().until(() -> cluster.members().stream().allMatch(member -> connectedClients(member.id()) == 0));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
    }

    private long connectedClients(String id) {
        return cluster.store(id).admin().status().members().stream()
                .filter(status -> status.member().id().equals(id))
                .mapToLong(status -> Objects.requireNonNull(status.activity()).connected())
                .sum();
    }

    private LeasedClients leasedClients(String id) {
        return Objects.requireNonNull(cluster.store(id).metrics().member()).clients();
    }

    private static Member follower(LocalCluster of) {
        String leader = of.leader();
        return of.members().stream()
                .filter(member -> !member.id().equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private ClientStore connect(Member server) {
        ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(server)));
        clients.add(client);
        return client;
    }

    private ClientStore connectPreferring(Member server) {
        ClientStore client = connect(server);
        client.preferLeader();
        return client;
    }

    private static void readAll(EntryReader reader) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(reader.get(TextCache.bytes("k" + key), ReadLevel.LINEARIZABLE))
                    .isNotNull();
        }
    }

    /** Reads until this member has registered all entries, and the others none. */
    private void awaitCopiesAt(String id, EntryReader reader) {
        eventually().untilAsserted(() -> {
            readAll(reader);
            for (Member member : cluster.members()) {
                assertThat(leasedClients(member.id()).copies())
                        .as(member.id())
                        .isEqualTo(member.id().equals(id) ? KEYS : 0);
            }
        });
    }

    @Test
    void theLeaderAdmitsClientsUpToItsBoundAndOthersStay() {
        Member follower = follower(cluster);
        String leader = cluster.leader();
        ClientStore ordinary = connect(follower);
        List<ClientStore> admitted = new ArrayList<>();
        for (int i = 0; i < LeaderPreferenceHandler.MAX_CLIENTS; i++) {
            ClientStore client = connectPreferring(follower);
            eventually().until(() -> client.memberInUse().id().equals(leader));
            admitted.add(client);
        }

        ClientStore further = connectPreferring(follower);

        assertThat(further.memberInUse()).isEqualTo(follower);
        assertThat(ordinary.memberInUse()).isEqualTo(follower);

        long connected = connectedClients(leader);
        admitted.get(0).close();
        eventually().until(() -> connectedClients(leader) < connected);
        ClientStore successor = connectPreferring(follower);
        eventually().until(() -> successor.memberInUse().id().equals(leader));
    }

    @Test
    void aClientFollowsANewLeaderAndRevalidatesItsEntries() {
        Member next = follower(cluster);
        ClientStore client = connectPreferring(next);
        try (EntryReader reader = client.reader(cache, BOUNDS)) {
            awaitCopiesAt(cluster.leader(), reader);
            long remoteReads = client.counters().remoteReads();

            cluster.store(next.id()).admin().transferLeadership(next.id());

            awaitCopiesAt(next.id(), reader);
            assertThat(client.counters().remoteReads() - remoteReads)
                    .as("reads that waited for a member")
                    .isLessThan(KEYS / 2);
            TextCache.put(cluster.store(next.id()), cache, "k0", "new");
            assertThat(Objects.requireNonNull(reader.get(TextCache.bytes("k0"), ReadLevel.LINEARIZABLE))
                            .value())
                    .isEqualTo(TextCache.bytes("new"));
        }
    }

    @Test
    void aMovingClientHasItsNextLeaseBeforeItReadsAgain() {
        Member follower = follower(cluster);
        ClientStore client = connect(follower);
        try (EntryReader reader = client.reader(cache, BOUNDS)) {
            awaitCopiesAt(follower.id(), reader);

            client.preferLeader();

            await().atMost(Duration.ofSeconds(30))
                    .pollDelay(Duration.ZERO)
                    .until(() -> client.memberInUse().id().equals(cluster.leader()));
            assertThat(leasedClients(cluster.leader()).leases()).isEqualTo(1);
            awaitCopiesAt(cluster.leader(), reader);
        }
    }

    @Test
    void aShardsClientPrefersItsLeaderToo() {
        Member follower = follower(cluster);
        ClientStore home = connectPreferring(follower);

        try (ClientStore shard = home.connectShard("added", List.of(follower))) {
            eventually().until(() -> shard.memberInUse().id().equals(cluster.leader()));
        }
    }
}
