package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OffloadExecutorTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((ended, failure) -> {});
        threads.add(thread);
        return thread;
    }

    @Test
    void blockedTasksGetThreadsUpToTheBoundAndTheRestQueue() throws Exception {
        OffloadExecutor pool = new OffloadExecutor(3, WAIT, this::newThread);
        CountDownLatch started = new CountDownLatch(3);
        CountDownLatch ended = new CountDownLatch(10);
        CompletableFuture<Void> release = new CompletableFuture<>();
        for (int i = 0; i < 10; i++) {
            pool.execute(() -> {
                started.countDown();
                release.join();
                ended.countDown();
            });
        }

        assertThat(started.await(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        release.complete(null);

        assertThat(ended.await(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(threads).hasSize(3);
    }

    @Test
    void idleThreadsEndOnRequestAndLaterTasksStillRun() throws Exception {
        OffloadExecutor pool = new OffloadExecutor(3, Duration.ofDays(1), this::newThread);
        assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(WAIT);
        pool.stopIdling();
        threads.get(0).join(WAIT.toMillis());
        assertThat(threads.get(0).isAlive()).isFalse();
        assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(WAIT);
    }

    @Test
    void noTaskIsLostWhileIdleThreadsEnd() throws Exception {
        OffloadExecutor pool = new OffloadExecutor(1, Duration.ZERO, this::newThread);
        for (int i = 0; i < 500; i++) {
            assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(WAIT);
        }

        for (Thread thread : threads) {
            thread.join(WAIT.toMillis());
            assertThat(thread.isAlive()).isFalse();
        }
    }

    @Test
    void aTaskThatFailsOrInterruptsItsThreadDoesNotAffectTheNext() {
        OffloadExecutor pool = new OffloadExecutor(1, WAIT, this::newThread);
        pool.execute(() -> {
            throw new IllegalStateException("failed");
        });
        pool.execute(() -> Thread.currentThread().interrupt());

        assertThat(CompletableFuture.supplyAsync(Thread::interrupted, pool))
                .succeedsWithin(WAIT)
                .isEqualTo(false);
    }
}
