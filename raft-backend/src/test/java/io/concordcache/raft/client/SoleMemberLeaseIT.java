package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The only member of a cluster serves reads and grants client leases without a lease of its own. That must end before another member
 * can acknowledge a write without it.
 */
@Timeout(120)
@Tag("slow")
class SoleMemberLeaseIT {
    /** Outlasts two membership changes and an election, but ends well before a joining member gives up on a paused one. */
    private static final Duration LEASE = Duration.ofSeconds(3);

    private static final NearBounds BOUNDS = new NearBounds(100, Duration.ofSeconds(1));
    private static final String FAILED = "the read failed";

    /** The first member advertises the address of a proxy, so that a test can cut its clients off. */
    private final Member advertised = LocalCluster.freeMembers(1).get(0);

    private final Member listening = LocalCluster.freeMembers(1).get(0);
    private final Member second = LocalCluster.freeMembers(2).get(1);

    @Test
    void aRemovedLeaderIsNotTheSoleMemberOfTheClusterThatRemains() throws Exception {
        try (TcpProxy link = new TcpProxy(advertised.port(), listening);
                LocalCluster cluster = start()) {
            MemberStore leader = cluster.store("m1");
            long cache = createWithOldValue(leader);
            try (MemberStore survivor = MemberStore.start(cluster.settings(second, true));
                    ClientStore client = connect();
                    EntryReader reader = client.reader(cache, BOUNDS)) {
                leader.admin().addMember(second);
                leader.admin().removeMember("m1");
                // The removed leader keeps running for one election timeout.
                patiently().until(() -> read(reader).equals(FAILED) || reader.copyHits() > 0 || leads(survivor));
                link.pause();

                putNewValue(survivor, cache);

                assertThat(read(reader)).isIn("new", FAILED);
                link.resume();
            }
        }
    }

    @Test
    void aSoleMembersClientLeasesEndBeforeASecondMemberReplacesIt() throws Exception {
        try (TcpProxy link = new TcpProxy(advertised.port(), listening);
                LocalCluster cluster = start()) {
            MemberStore first = cluster.store("m1");
            long cache = createWithOldValue(first);
            try (MemberStore survivor = MemberStore.start(cluster.settings(second, true));
                    ClientStore client = connect();
                    EntryReader reader = client.reader(cache, BOUNDS)) {
                patiently().until(() -> read(reader).equals("old") && reader.copyHits() > 0);
                link.pause();

                first.admin().addMember(second);
                first.admin().removeMember("m1");
                putNewValue(survivor, cache);

                assertThat(read(reader)).isIn("new", FAILED);
                link.resume();
            }
        }
    }

    @Test
    void clientsGetLeasesAgainAfterTheSecondMemberHasBeenAdded() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                MemberStore joiner = MemberStore.start(cluster.settings(second, true));
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                EntryReader reader = client.reader(createWithOldValue(cluster.store("m1")), BOUNDS)) {
            patiently().until(() -> read(reader).equals("old") && reader.copyHits() > 0);

            cluster.store("m1").admin().addMember(second);

            long hits = reader.copyHits();
            patiently().until(() -> read(reader).equals("old") && reader.copyHits() > hits);
            assertThat(joiner.admin().status().members()).hasSize(2);
        }
    }

    private LocalCluster start() throws IOException {
        return LocalCluster.start(List.of(advertised), settings -> {
            Member at = settings.cluster().self().equals(advertised) ? listening : second;
            return RecordCopier.with(
                    settings, Map.of("readLease", LEASE, "listen", new InetSocketAddress(at.host(), at.port())));
        });
    }

    private ClientStore connect() {
        return ClientStore.connect(RecordCopier.with(
                ClientSettings.of("concord", List.of(advertised)),
                Map.of("readLease", LEASE, "operationTimeout", Duration.ofSeconds(2))));
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(StoreException.class);
    }

    private static boolean leads(MemberStore member) {
        return member.current().isLeader();
    }

    private static long createWithOldValue(MemberStore member) {
        long cache = TextCache.create(member);
        TextCache.put(member, cache, "k", "old");
        return cache;
    }

    private static void putNewValue(MemberStore member, long cache) {
        patiently().until(() -> leads(member));
        patiently().untilAsserted(() -> TextCache.put(member, cache, "k", "new"));
    }

    private static String read(EntryReader reader) {
        try {
            Entry entry = Objects.requireNonNull(reader.get(TextCache.bytes("k"), ReadLevel.LINEARIZABLE));
            return new String(entry.value().unwrap(), StandardCharsets.UTF_8);
        } catch (StoreException e) {
            return FAILED;
        }
    }
}
