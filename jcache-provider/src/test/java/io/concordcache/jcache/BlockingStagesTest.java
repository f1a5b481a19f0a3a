package io.concordcache.jcache;

import static io.concordcache.jcache.AsyncCallsTest.burst;
import static io.concordcache.jcache.AsyncCallsTest.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** More dependent stages block than there are threads for them. */
@Tag("slow")
class BlockingStagesTest extends RolesFixture {
    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    /** Returns when all threads for stages are blocked. After the release, each stage runs the action. */
    private List<CompletionStage<Void>> saturate(StoreRole role, int calls, Runnable action) {
        open(role, readThrough());
        Gate gate = new Gate();
        database.afterRead.set(gate);
        var stages = burst(
                calls,
                i -> here.getAsync("k").thenRun(() -> {
                    begun.incrementAndGet();
                    result(release);
                    action.run();
                }));
        gate.release();
        await().until(() -> begun.get() >= 72);
        return stages;
    }

    @ParameterizedTest
    @BasicRoles
    void threadsAreBoundedAndAwaitedCallsPass(StoreRole role) {
        var stages = saturate(role, 1500, () -> here.get("k"));
        try {
            await().during(Duration.ofMillis(200)).atMost(Duration.ofSeconds(5)).until(() -> begun.get() < 100);
            for (int i = 0; i < 15; i++) {
                int found = result(here.getAsync("k").thenCompose(value -> here.getAsync("k")));
                assertThat(found).isEqualTo(1);
            }
            assertThat(begun).hasValueLessThan(85);
        } finally {
            release.complete(true);
        }
        stages.forEach(AsyncCallsTest::result);
    }

    private void awaitNestedCalls(int depth) {
        if (depth > 0) {
            result(CompletableFuture.allOf(here.getAsync("k")
                    .thenCompose(value -> here.getAsync("k"))
                    .thenRun(() -> awaitNestedCalls(depth - 1))
                    .toCompletableFuture()));
        }
    }

    @Test
    void stagesMayWaitForTheirOwnCallsByAnyMeans() {
        var stages = saturate(StoreRole.SINGLE_NODE, 300, () -> awaitNestedCalls(3));
        release.complete(true);
        stages.forEach(AsyncCallsTest::result);
    }

    @Test
    void aStandstillEndsEvenIfTheAwaitedCallIsUnknown() {
        var stages = saturate(StoreRole.SINGLE_NODE, 100, () -> {});
        here.putAsync("k", 2).thenRun(() -> release.complete(true));
        stages.forEach(AsyncCallsTest::result);
    }

    /** An interrupted wait counts, and takes no time. */
    private static void beginToWait(CompletionStage<?> stage) {
        Thread.currentThread().interrupt();
        var _ = catchThrowable(() -> stage.toCompletableFuture().get());
        var _ = Thread.interrupted();
    }

    @Test
    void awaitedStagesMayWaitForAQueuedCall() {
        CompletableFuture<CompletionStage<?>> queued = new CompletableFuture<>();
        Runnable wait = () -> result(result(queued));
        var earlier = saturate(StoreRole.SINGLE_NODE, 200, wait);
        release.complete(true);
        earlier.forEach(BlockingStagesTest::beginToWait);
        await().until(() -> begun.get() >= 2 * 72);

        CompletionStage<?> call = here.putAsync("k", 2); // completes before the later reads
        beginToWait(call);
        var later = burst(100, i -> here.getAsync("k").thenRun(wait));
        later.forEach(BlockingStagesTest::beginToWait);
        queued.complete(call);

        earlier.forEach(AsyncCallsTest::result);
        later.forEach(AsyncCallsTest::result);
    }
}
