package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.ProxiedCluster;
import io.concordcache.raft.member.ProxiedCluster.Client;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The only voter of a cluster grants client leases although it has a learner. A client that is cut off while it holds such a lease
 * serves no stale read, whatever happens to the learner meanwhile.
 */
@Timeout(120)
@Tag("slow")
class SoleVoterLeaseIT {
    /** Outlasts two membership changes and an election. */
    private static final Duration LEASE = Duration.ofSeconds(3);

    private static final String FAILED = "the read failed";

    private ProxiedCluster cluster;
    private MemberStore voter;
    private MemberStore learner;
    private Client client;
    private EntryReader reader;
    private long cache;

    @BeforeEach
    void startVoterAndClient() throws IOException {
        cluster = new ProxiedCluster(1, settings -> {
            ClusterSettings listed = settings.cluster();
            return RecordCopier.with(
                    settings.with(
                            new ClusterSettings(listed.self(), listed.members(), listed.joining(), 1, listed.away())),
                    Map.of("readLease", LEASE));
        });
        voter = cluster.members().store("m1");
        cache = TextCache.create(voter);
        TextCache.put(voter, cache, "k", "old");
        client = Client.connect(cluster.listenAddress("m1"), LEASE, Duration.ofSeconds(1));
        reader = client.store().reader(cache, new NearBounds(100, Duration.ofSeconds(1)));
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        if (learner != null) {
            learner.close();
        }
        cluster.close();
    }

    @Test
    void theVotersClientGetsHitsAndSeesEachWrite() {
        addLearner();
        awaitHit("old");

        for (int i = 0; i < 20; i++) {
            TextCache.put(i % 2 == 0 ? voter : learner, cache, "k", "v" + i);
            assertThat(read()).isIn("v" + i, FAILED);
            assertThat(TextCache.get(learner, cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v" + i);
            awaitHit("v" + i);
        }
    }

    @Test
    @Tag("long")
    void noReadIsStaleAfterTheLearnerHasReplacedTheVoter() {
        addLearner();
        cutOffWithLease();

        voter.admin().removeMember("m1"); // promotes the learner first
        patiently().until(() -> learner.current().isLeader());

        assertNoStaleReadAfterWriteOn(learner);
    }

    @Test
    @Tag("long")
    void noReadIsStaleAfterTheLearnerHasBeenAdded() {
        cutOffWithLease();

        addLearner();

        assertNoStaleReadAfterWriteOn(learner);
        awaitHit("new");
    }

    /** The lease dates from the time when the voter was the only member. */
    @Test
    @Tag("long")
    void noReadIsStaleAfterANewLearnerHasReplacedTheVoter() {
        cutOffWithLease();

        addLearner();
        voter.admin().removeMember("m1");
        patiently().until(() -> learner.current().isLeader());

        assertNoStaleReadAfterWriteOn(learner);
    }

    @Test
    @Tag("long")
    void noReadIsStaleAfterTheLearnerHasBeenRemoved() {
        addLearner();
        cutOffWithLease();

        voter.admin().removeMember("m2");
        learner.close();

        assertNoStaleReadAfterWriteOn(voter);
        awaitHit("new");
    }

    private void addLearner() {
        learner = MemberStore.start(
                cluster.members().settings(LocalCluster.freeMembers(2).get(1), true));
        patiently()
                .untilAsserted(() -> assertThat(voter.admin().status().members())
                        .extracting(MemberStatus::role)
                        .containsExactlyInAnyOrder(Role.LEADER, Role.REPLICA));
        TextCache.put(learner, cache, "k", "old"); // so that no entry from before the addition yields a hit
    }

    private void cutOffWithLease() {
        awaitHit("old");
        client.link().pause();
    }

    private void assertNoStaleReadAfterWriteOn(CacheStore writer) {
        patiently().untilAsserted(() -> TextCache.put(writer, cache, "k", "new"));
        assertThat(read()).isIn("new", FAILED);
        client.link().resume();
    }

    private void awaitHit(String value) {
        long before = reader.copyHits();
        int[] reads = {0};
        patiently().untilAsserted(() -> {
            reads[0]++;
            assertThat(read()).isEqualTo(value);
            assertThat(reader.copyHits() - before)
                    .as("hits in %d reads", reads[0])
                    .isPositive();
        });
    }

    private String read() {
        try {
            Entry entry = Objects.requireNonNull(reader.get(TextCache.bytes("k"), ReadLevel.LINEARIZABLE));
            return new String(entry.value().unwrap(), StandardCharsets.UTF_8);
        } catch (StoreException e) {
            return FAILED;
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(20))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(StoreException.class);
    }
}
