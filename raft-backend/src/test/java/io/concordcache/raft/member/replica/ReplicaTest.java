package io.concordcache.raft.member.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.member.admin.QuorumRecovery;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisLauncher;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.statemachine.LogObserver;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ReplicaTest {
    /** A recovery writes its configuration in a term that is this much higher. */
    private static final long RECOVERY_TERMS = 100;

    @TempDir
    private Path directory;

    private final List<RatisStateMachine> started = new CopyOnWriteArrayList<>();
    private final CountDownLatch applying = new CountDownLatch(1);
    private final CountDownLatch applied = new CountDownLatch(1);
    private final AtomicBoolean isDamaged = new AtomicBoolean();
    private final AtomicBoolean isRecorded = new AtomicBoolean();
    private volatile CompletableFuture<Void> mayStart = CompletableFuture.completedFuture(null);

    private final class Starter implements ReplicaSupervisor.Starter {
        private final MemberSettings settings;

        Starter(MemberSettings settings) {
            this.settings = settings;
        }

        @Override
        public RatisMember start(RatisStateMachine machine) {
            if (isDamaged.get()) {
                throw new StartException("the snapshot is damaged");
            }
            started.add(machine);
            mayStart.join();
            return RatisLauncher.startSingleNode(settings, directory, machine);
        }

        @Override
        public boolean repair() {
            return isDamaged.getAndSet(false);
        }

        @Override
        public void recovering(long configurationIndex) {
            isRecorded.set(true);
        }
    }

    /** Blocks the apply thread, and with it a closing server. */
    private final class BlockingListener implements Replica.Listener {
        @Override
        public void changed(List<Change> changes) {}

        @Override
        public void missed() {}

        @Override
        public void applied(Applied outcome, CacheState state, long index) {
            applying.countDown();
            try {
                applied.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void advanced(long index) {}

        @Override
        public void leading(CacheState state) {}

        @Override
        public void notLeading() {}

        @Override
        public void leaderChanged() {}

        @Override
        public void serverStopped() {}

        @Override
        public void failed(StoreUnavailableException why) {}
    }

    private Replica replica(MemberSettings settings) {
        return new Replica(
                settings,
                MemoryBudget.unshared(),
                directory,
                new LeaderClock(System::currentTimeMillis, System::nanoTime),
                new LogObserver() {},
                Runnable::run,
                new BlockingListener());
    }

    /** Starts a replica, asks it to recover, and returns the term in which it serves after the restart. */
    private long termAfterRecovery(ThrowingConsumer<ReplicaSupervisor> beforeRestart) {
        applied.countDown();
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        Replica replica = replica(settings);
        ReplicaSupervisor supervisor = new ReplicaSupervisor(replica, new Starter(settings));
        supervisor.start();
        try {
            supervisor.awaitLeadership();
            supervisor.recover(
                    new Membership(List.of(new Member(RaftPeers.ALONE.toString(), "127.0.0.1", 1)), List.of()));
            beforeRestart.accept(supervisor);
            await().until(() -> {
                supervisor.superviseStart();
                return replica.problem() == null;
            });
            return replica.member().term();
        } finally {
            supervisor.close();
            supervisor.awaitStart().close();
            supervisor.awaitTermination();
        }
    }

    @Test
    void aRecoveryWritesItsConfigurationAndIsCounted() {
        assertThat(termAfterRecovery(supervisor -> {})).isGreaterThan(RECOVERY_TERMS);
        assertThat(isRecorded).isTrue();
    }

    /** The operator has been told that there is no leader, and may have started the lost members since. */
    @Test
    void aRecoveryThatMissesItsDeadlineIsAbandoned() {
        long term = termAfterRecovery(supervisor -> {
            Field deadline = ReplicaSupervisor.class.getDeclaredField("recoveryDeadline");
            deadline.setAccessible(true);
            deadline.setLong(supervisor, deadline.getLong(supervisor) - QuorumRecovery.TIMEOUT.toNanos());
        });
        assertThat(term).isLessThan(RECOVERY_TERMS);
        assertThat(isRecorded).isFalse();
    }

    @Test
    void aRecoveryContinuesAfterASnapshotRepair() {
        assertThat(termAfterRecovery(supervisor -> isDamaged.set(true))).isGreaterThan(RECOVERY_TERMS);
        assertThat(isRecorded).isTrue();
    }

    @Test
    void nothingIsReadFromTheMomentADivergenceIsDetected() throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        Replica replica = replica(settings);
        Method diverged = RatisStateMachine.class.getDeclaredMethod("diverged", String.class);
        diverged.setAccessible(true);
        diverged.invoke(replica.stateMachine(), "its log has diverged");
        assertThatThrownBy(replica::checkReadable)
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("diverged");
    }

    /** Otherwise the directory would be unlocked while a server is starting in it. */
    @Test
    void closingWaitsForARestartInProgress() {
        applied.countDown();
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        ReplicaSupervisor supervisor = new ReplicaSupervisor(replica(settings), new Starter(settings));
        supervisor.start();
        supervisor.awaitLeadership();
        mayStart = new CompletableFuture<>();
        await().until(() -> {
            supervisor.restartBecause("the test requests it");
            return started.size() == 2;
        });

        supervisor.close();
        CompletableFuture<RatisMember> server =
                CompletableFuture.supplyAsync(supervisor::awaitStart, task -> new Thread(task).start());
        try {
            await().during(Duration.ofMillis(200))
                    .untilAsserted(() -> assertThat(server).isNotDone());
        } finally {
            mayStart.complete(null);
        }

        server.join().close();
        supervisor.awaitTermination();
    }

    /** Ratis also closes servers by itself, and a second close does not wait for the first. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noServerStartsWhileThePreviousOneMayStillWrite(boolean isStarting) throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        Replica replica = replica(settings);
        ReplicaSupervisor supervisor = new ReplicaSupervisor(replica, new Starter(settings));
        supervisor.start();
        supervisor.awaitLeadership();
        RaftServer.Division server =
                replica.stateMachine().getServer().get().getDivision(RatisMember.groupId(settings.clusterName()));
        Thread appending = new Thread(() -> {
            var _ = replica.member().append(LogEntry.registration(0)); // the appending thread also applies
        });
        appending.start();
        applying.await();
        Thread closing = new Thread(server::close);
        closing.start();
        await().until(() -> server.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING);

        CompletableFuture<Void> supervised = CompletableFuture.runAsync(
                isStarting ? supervisor::superviseStart : supervisor::supervise, task -> new Thread(task).start());
        await().until(() -> replica.memberOrNull() == null);
        await().during(Duration.ofMillis(500)).until(() -> started.size() == 1);

        applied.countDown();
        closing.join();
        supervised.join();
        await().until(() -> {
            if (!isStarting) { // startup makes only one attempt
                supervisor.supervise();
            }
            return replica.problem() == null;
        });
        assertThat(started).hasSize(2);
        supervisor.close();
        supervisor.awaitStart().close();
    }
}
