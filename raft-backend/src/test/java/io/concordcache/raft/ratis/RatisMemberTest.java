package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.statemachine.LogObserver;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.StateMachineListener;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.MemoryBudget;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Forces rare thread schedules. */
@Timeout(60)
class RatisMemberTest {
    @TempDir
    Path directory;

    private volatile Runnable beforeAppend = () -> {};
    private volatile Runnable beforeLeading = () -> {};
    private volatile boolean leading;
    private final CompletableFuture<Void> steppedDown = new CompletableFuture<>();

    @Test
    void anEntryThatIsAppliedBeforeRatisRegistersItsRequestLeavesTheBacklog() throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.FSYNC, directory);
        CompletableFuture<Void> appending = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        try (RatisMember member = RatisLauncher.startSingleNode(settings, directory, stateMachine(settings))) {
            await().until(member::isReady);
            Object leader = field(member, "division.role.leaderState", AtomicReference.class)
                    .get();
            Object requests = field(leader, "pendingRequests.pendingRequests", Object.class);
            Object updater = field(member, "division.state.stateMachineUpdater", Supplier.class)
                    .get();
            RaftLogIndex updated = field(updater, "appliedIndex", RaftLogIndex.class);
            long index = member.position().lastIndex() + 1;
            beforeAppend = () -> {
                appending.complete(null);
                resume.join();
            };

            CompletableFuture<AppendResult> result = CompletableFuture.supplyAsync(
                            () -> member.append(LogEntry.registration(0)), task -> new Thread(task).start())
                    .thenCompose(Function.identity());
            appending.get();
            synchronized (requests) { // blocks the registration, but not the reply
                resume.complete(null);
                await().until(() -> updated.get() >= index);
            }

            assertThat(result.get().index()).isEqualTo(index);
            await().untilAsserted(() -> {
                assertThat(field(member, "backlog.entries", Integer.class)).isZero();
                assertThat((Map<?, ?>) field(requests, "map", Map.class)).isEmpty();
            });
        }
    }

    @Test
    void aRequestLeavesTheBacklogIfTheLeaderStopsDuringTheReply() throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        CompletableFuture<Void> replying = new CompletableFuture<>();
        RatisMember member = RatisLauncher.startSingleNode(settings, directory, stateMachine(settings));
        try (member) {
            await().until(member::isReady);
            Object leader = field(member, "division.role.leaderState", AtomicReference.class)
                    .get();
            Object requests = field(leader, "pendingRequests.pendingRequests", Object.class);
            Field map = requests.getClass().getDeclaredField("map");
            map.setAccessible(true);
            map.set(requests, new ConcurrentHashMap<Object, Object>() {
                @Override
                public Object remove(Object key) {
                    Object request = super.remove(key);
                    replying.complete(null);
                    awaitStepDown();
                    return request;
                }
            });

            member.append(LogEntry.registration(0)).get();
            replying.get();
        }

        assertThat(field(member, "backlog.entries", Integer.class)).isZero();
    }

    @Test
    void aLeaderThatStopsWhileItBecomesReadyIsNotLeftLeading() throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        CompletableFuture<Void> ready = new CompletableFuture<>();
        beforeLeading = () -> {
            ready.complete(null);
            awaitStepDown();
        };
        RatisMember member = RatisLauncher.startSingleNode(settings, directory, stateMachine(settings));
        try (member) {
            ready.get();
        }

        assertThat(steppedDown).isCompleted();
        assertThat(leading).isFalse();
    }

    private void awaitStepDown() {
        steppedDown.orTimeout(50, TimeUnit.SECONDS).join();
    }

    /** gRPC never terminates if the port's event loops stop before it has shut down. */
    @Test
    void aConcurrentCloseDoesNotCloseThePortBeforeTheServer() throws Exception {
        CompletableFuture<Void> closing = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        AtomicBoolean portClosed = new AtomicBoolean();
        RaftServer server = (RaftServer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    // As in Ratis, a second close returns at once.
                    if (method.getName().equals("close") && closing.complete(null)) {
                        resume.join();
                    }
                    return method.getName().equals("getId") ? RaftPeers.ALONE : null;
                });
        RatisMember member = new RatisMember(
                server,
                RatisMember.groupId("concord"),
                stateMachine(DurableSettings.of(Durability.DISK, directory)),
                () -> portClosed.set(true));
        Thread first = new Thread(member::close);
        Thread second = new Thread(member::close);

        first.start();
        closing.get();
        second.start();
        try {
            await().until(() -> second.getState() == Thread.State.BLOCKED || !second.isAlive());
            assertThat(portClosed).isFalse();
        } finally {
            resume.complete(null);
        }

        first.join();
        second.join();
        assertThat(portClosed).isTrue();
    }

    private RatisStateMachine stateMachine(MemberSettings settings) {
        return new RatisStateMachine(
                settings,
                MemoryBudget.unshared(),
                new LeaderClock(System::currentTimeMillis, System::nanoTime),
                new LogObserver() {
                    @Override
                    public void appending(long index, LogEntry entry, CacheState state) {
                        beforeAppend.run();
                    }
                },
                new StateMachineListener() {
                    @Override
                    public void leading() {
                        beforeLeading.run();
                        leading = true;
                    }

                    @Override
                    public void notLeading() {
                        leading = false;
                        steppedDown.complete(null);
                    }
                },
                Runnable::run,
                () -> {});
    }

    private static <T> T field(Object owner, String path, Class<T> type) {
        return FieldSupport.extraction().fieldValue(path, type, owner);
    }
}
