package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Health;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An {@link Error} on a thread of a store makes that store unhealthy, and no other in the JVM. */
@Timeout(120)
class FatalErrorsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Awaitility would rethrow the errors that these tests provoke. */
    private static ConditionFactory patiently() {
        return await().dontCatchUncaughtExceptions().atMost(PATIENCE);
    }

    private static void runOutOfMemory() {
        throw new OutOfMemoryError("Java heap space");
    }

    private static Thread thread(Predicate<Thread> wanted) {
        return patiently()
                .until(
                        () -> Thread.getAllStackTraces().keySet().stream()
                                .filter(wanted)
                                .toList(),
                        found -> !found.isEmpty())
                .get(0);
    }

    /** Does what the JVM does when this thread dies. */
    private static void reportDeath(Thread thread) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, new OutOfMemoryError("Java heap space"));
    }

    private static void awaitUnhealthy(CacheStore store, String thread) {
        patiently().untilAsserted(() -> {
            Health health = Health.of(store);
            assertThat(health.healthy()).isFalse();
            assertThat(health.lastError()).contains(thread, "OutOfMemoryError: Java heap space", "restart", "-Xmx");
        });
    }

    @Test
    void aSingleNodeReportsAnErrorThatItsTimerCaught() {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            assertThat(Health.of(store).healthy()).isTrue();

            store.components().scheduler.execute(FatalErrorsIT::runOutOfMemory);

            awaitUnhealthy(store, "concord-timer");
            assertThat(store.admin().status().members().get(0).problem()).contains("concord-timer");
            assertThat(store.metrics().member().serves()).isFalse();
            assertThat(store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                            .held())
                    .isTrue();
        }
    }

    @Test
    @Tag("slow")
    void aLeaderWhoseThreadDiesReportsItAndTransfersLeadership() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            String broken = cluster.leader();

            cluster.store(broken).components().snapshotWriter.execute(FatalErrorsIT::runOutOfMemory);

            awaitUnhealthy(cluster.store(broken), "concord-snapshot");
            patiently().untilAsserted(() -> {
                assertThat(client.admin().status().leader()).isNotNull().isNotEqualTo(broken);
                assertThat(client.admin().status().members())
                        .filteredOn(member -> member.problem() != null)
                        .extracting(member -> member.member().id())
                        .containsExactly(broken);
                assertThat(Health.of(client).healthy()).isTrue();
            });
        }
    }

    @Test
    @Tag("slow")
    void errorsOnRatisAndClientThreadsAffectOnlyTheirOwnStore() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            Set<Thread> ofMembers = Thread.getAllStackTraces().keySet();
            try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
                reportDeath(thread(each -> each.getName().equals("concord-client-timer") && !ofMembers.contains(each)));
                awaitUnhealthy(client, "concord-client-timer");
            }
            Thread applier = thread(each -> each.getName().matches("m2@.*StateMachineUpdater"));
            patiently().until(() -> !(applier.getUncaughtExceptionHandler() instanceof ThreadGroup));

            reportDeath(applier);

            awaitUnhealthy(cluster.store("m2"), "StateMachineUpdater");
            for (String other : List.of("m1", "m3")) {
                patiently().until(() -> Health.of(cluster.store(other)).healthy());
            }
        }
    }

    @Test
    @Tag("slow")
    void aLeaderWithoutAHealthySuccessorRestartsItsRaftServer() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore leader = cluster.store(cluster.leader());
            long term = leader.admin().status().term();
            for (MemberStore store : cluster.stores()) {
                if (store != leader) {
                    store.components().scheduler.execute(FatalErrorsIT::runOutOfMemory);
                    awaitUnhealthy(store, "concord-timer");
                }
            }

            leader.components().scheduler.execute(FatalErrorsIT::runOutOfMemory);

            patiently().ignoreExceptions().untilAsserted(() -> {
                assertThat(leader.admin().status().term()).isGreaterThan(term);
                assertThat(leader.caches()).isEmpty();
            });
            assertThat(leader.admin().status().members())
                    .extracting(MemberStatus::problem)
                    .doesNotContainNull();
        }
    }
}
