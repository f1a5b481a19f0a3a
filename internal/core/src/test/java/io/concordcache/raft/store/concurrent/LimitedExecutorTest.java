package io.concordcache.raft.store.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.LogLines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LimitedExecutorTest {
    @Test
    @Tag("slow")
    void aStandstillAddsNoThreadBeyondTheCeiling() {
        Executor executor = new LimitedExecutor(
                task -> DaemonThreads.newThread("limited", task).start(), 192, Duration.ofMillis(1));
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (LogLines log = new LogLines(LimitedExecutor.class.getName())) {
            for (int i = 0; i < 300; i++) {
                executor.execute(() -> {
                    begun.incrementAndGet();
                    release.join();
                });
            }
            await().during(Duration.ofMillis(1300)).until(() -> begun.get() == 256);
            await().untilAsserted(() ->
                    assertThat(log.all()).singleElement().asString().contains("All 256 threads"));
        } finally {
            release.complete(true);
        }
        await().until(() -> begun.get() == 300);
    }

    private static LimitedExecutor ofOneThread(String subject) {
        return new LimitedExecutor(
                subject, task -> DaemonThreads.newThread("limited", task).start(), 1, Duration.ofDays(1));
    }

    @Test
    @Tag("slow")
    void aStandstillIsReportedButALongQueueIsNot() {
        LimitedExecutor busy = ofOneThread("busy tasks");
        LimitedExecutor idle = ofOneThread("forgotten tasks");
        Semaphore steps = new Semaphore(0);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (LogLines log = new LogLines(LimitedExecutor.class.getName())) {
            for (int i = 0; i < 1000; i++) {
                busy.execute(steps::acquireUninterruptibly);
            }
            for (int i = 0; i < 3; i++) {
                idle.execute(release::join);
            }
            await().during(Duration.ofMillis(200)).untilAsserted(() -> {
                steps.release();
                assertThat(log.all())
                        .singleElement()
                        .asString()
                        .contains(
                                "forgotten tasks are blocked: none has finished for 4 s, and 2 tasks",
                                "an executor of its own",
                                "loader");
            });
        } finally {
            release.complete(true);
            steps.release(1000);
        }
    }
}
