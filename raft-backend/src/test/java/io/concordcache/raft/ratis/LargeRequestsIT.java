package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.ratis.statemachine.LogObserver;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.StateMachineListener;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests and responses that exceed the size limits. */
@Timeout(120)
@Tag("slow")
class LargeRequestsIT {
    @TempDir
    Path directory;

    /** A busy machine may take longer than usual for 70 MB. */
    private static ClientSettings patient(List<Member> members) {
        return RecordCopier.with(
                ClientSettings.of("concord", members), Map.of("operationTimeout", Duration.ofSeconds(30)));
    }

    @Test
    void anOversizedResponseFailsWithoutClosingTheConnection() throws Exception {
        int count = 70;
        String value = "x".repeat(1 << 20);
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore client = ClientStore.connect(patient(cluster.members()))) {
            long cache = TextCache.create(client);
            List<Bytes> keys = IntStream.range(0, count)
                    .mapToObj(i -> TextCache.bytes("k" + i))
                    .toList();
            for (int i = 0; i < count; i++) {
                TextCache.put(client, cache, "k" + i, value);
            }
            assertThatThrownBy(() -> client.getAll(cache, keys, ReadLevel.LINEARIZABLE))
                    .isInstanceOfSatisfying(
                            RequestRejectedException.class,
                            refused -> assertThat(refused.reason())
                                    .isEqualTo(RequestRejectedException.Reason.BATCH_TOO_LARGE))
                    .hasMessageContaining("fewer keys");
            assertThat(client.getAll(cache, keys.subList(0, 50), ReadLevel.LINEARIZABLE))
                    .hasSize(50)
                    .doesNotContainNull();
        }
    }

    private static void holdUntil(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static LogEntry part(int i, Bytes large) {
        return new LogEntry(0, new ClientId(1, 2), i + 1, i, List.of(new Command.Part(1, i, 40, large)));
    }

    /**
     * Submits 160 MB while the leader applies nothing. Each entry is eventually applied, or rejected as not appended.
     */
    @Test
    void entriesBeyondTheBacklogAreRejectedAsNotAppended() throws Exception {
        AtomicBoolean holds = new AtomicBoolean();
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        RatisStateMachine machine = new RatisStateMachine(
                settings,
                MemoryBudget.unshared(),
                new LeaderClock(System::currentTimeMillis, System::nanoTime),
                new LogObserver() {},
                new StateMachineListener() {
                    @Override
                    public void advanced() {
                        if (holds.get()) {
                            held.countDown();
                            holdUntil(goOn);
                        }
                    }
                },
                Runnable::run,
                () -> {});
        Bytes large = Bytes.wrap(new byte[3_900_000]);
        List<CompletableFuture<AppendResult>> all = new ArrayList<>();
        try (RatisMember member = RatisLauncher.startSingleNode(settings, directory, machine)) {
            await().until(member::isReady);
            holds.set(true);
            // The first appending thread applies the committed entries, and so blocks.
            all.add(CompletableFuture.supplyAsync(() -> member.append(part(0, large)))
                    .thenCompose(Function.identity()));
            held.await();
            for (int i = 1; i < 40; i++) {
                all.add(member.append(part(i, large)));
            }
            goOn.countDown();
            int refused = 0;
            for (CompletableFuture<AppendResult> each : all) {
                try {
                    assertThat(each.get(60, TimeUnit.SECONDS).index()).isPositive();
                } catch (ExecutionException e) {
                    assertThat(e.getCause()).isInstanceOf(GroupCommit.NotAppendedException.class);
                    refused++;
                }
            }
            assertThat(refused).isBetween(1, 39);
            assertThat(member.append(LogEntry.registration(0))
                            .get(60, TimeUnit.SECONDS)
                            .index())
                    .isPositive();
        } finally {
            goOn.countDown();
        }
    }
}
