package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.UpdaterStall;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member whose replica is up to date, but whose Ratis updater is not, cannot apply the first entry of a new term. Each scenario
 * begins again if a busy machine has caused an election in it.
 *
 * <p>The test holds the updater back during a start and during a transfer of leadership.
 */
@Timeout(180)
@Tag("slow")
@SuppressWarnings("try") // a stall only has to be open
class LaggingUpdaterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartWaitsUntilTheUpdaterCatchesUpOrTheStoreIsClosed(boolean closes) throws Exception {
        boolean isChecked;
        do {
            try (LocalCluster cluster = LocalCluster.stopped(1);
                    MemberStore store =
                            MemberStore.open(cluster.settings(cluster.members().get(0), false))) {
                isChecked = checkStart(store, closes);
            }
        } while (!isChecked);
    }

    private static boolean checkStart(MemberStore store, boolean closes) throws Exception {
        RatisMember server = store.current();
        await().atMost(PATIENCE).until(server::isReady);
        long term = server.term();
        CompletableFuture<Long> followedAtStart;
        CompletableFuture<?> closed = CompletableFuture.completedFuture(null);
        long committed;
        try (UpdaterStall stall = new UpdaterStall(store.stateMachine())) {
            if (!append(server, term)) {
                return false;
            }
            committed = server.commitIndex();
            followedAtStart = LocalCluster.inBackground(() -> {
                store.awaitService();
                return store.stateMachine().followedIndex();
            });
            await().atMost(PATIENCE)
                    .until(() -> followedAtStart.isDone() || awaitsUpdater(store) || server.term() != term);
            if (server.term() != term) {
                return false;
            }

            assertThat(followedAtStart).isNotDone();
            assertThat(Health.of(store).healthy()).isFalse();
            if (closes) {
                closed = LocalCluster.inBackground(() -> {
                    store.close();
                    return store;
                });
                assertThatThrownBy(followedAtStart::get)
                        .cause()
                        .isInstanceOf(StartException.class)
                        .hasMessageContaining("closed");
            }
        }
        closed.get();
        if (!closes) {
            assertThat(followedAtStart.get()).isGreaterThanOrEqualTo(committed);
            await().atMost(PATIENCE).until(() -> Health.of(store).healthy());
        }
        return true;
    }

    private static boolean awaitsUpdater(MemberStore store) {
        return String.valueOf(store.metrics().member().problem()).contains("Ratis has processed the log up to");
    }

    /** Ratis also closes servers by itself. That waits for the updater, which may be loading a large snapshot. */
    @Test
    void aStartOutlastsAServerThatIsSlowToClose() throws Exception {
        boolean isChecked;
        do {
            try (LocalCluster cluster = LocalCluster.stopped(1);
                    MemberStore store =
                            MemberStore.open(cluster.settings(cluster.members().get(0), false))) {
                isChecked = checkRestart(store);
            }
        } while (!isChecked);
    }

    private static boolean checkRestart(MemberStore store) throws Exception {
        RatisMember server = store.current();
        await().atMost(PATIENCE).until(server::isReady);
        RatisStateMachine machine = store.stateMachine();
        RaftServer.Division division = machine.getServer().get().getDivision(machine.getGroupId());
        CompletableFuture<RatisMember> serving;
        try (UpdaterStall stall = new UpdaterStall(machine)) {
            if (!append(server, server.term())) {
                return false;
            }
            new Thread(division::close).start();
            await().atMost(PATIENCE).until(() -> !server.isRunning());
            serving = LocalCluster.inBackground(() -> {
                store.awaitService();
                return store.current();
            });
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(store::current).hasMessageContaining("stopped"));
            await().during(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(serving).isNotDone());
        }

        assertThat(serving.get()).isNotSameAs(server);
        await().atMost(PATIENCE).until(() -> Health.of(store).healthy());
        return true;
    }

    /** The other follower may lag too on a busy machine, so this awaits a transfer that passes over the first choice. */
    @Test
    void aTransferPrefersAFollowerWhoseUpdaterKeepsUp() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .until(() -> passesOverTheFirstSuccessor(cluster));
        }
    }

    private static boolean passesOverTheFirstSuccessor(LocalCluster cluster) throws Exception {
        MemberStore leader = cluster.store(cluster.leader());
        RatisMember server = leader.current();
        long term = server.term();
        List<String> successors =
                server.successors().stream().map(Member::nameOf).toList();
        if (successors.size() < 2) {
            return false;
        }
        try (UpdaterStall stall =
                new UpdaterStall(cluster.store(successors.get(0)).stateMachine())) {
            if (!append(server, term)) {
                return false;
            }
            leader.admin().transferLeadership(null);
            RatisMember expected = cluster.store(successors.get(1)).current();
            return expected.isLeader() && expected.term() == term + 1;
        }
    }

    /** Returns whether a command was committed in this term. */
    private static boolean append(RatisMember leader, long term) {
        CompletableFuture<?> appended = leader.append(LogEntry.registration(0));
        await().atMost(PATIENCE).until(() -> appended.isDone() || leader.term() != term);
        return leader.term() == term && !appended.isCompletedExceptionally();
    }
}
