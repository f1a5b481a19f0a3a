package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which store records an {@link Error} on a thread. */
@Timeout(60)
class StoreThreadsTest {
    private final FatalErrors own = new FatalErrors();
    private final FatalErrors other = new FatalErrors();

    private static void overflow() {
        throw new StackOverflowError();
    }

    private static void run(ThreadFactory threads, Runnable task) throws InterruptedException {
        Thread thread = threads.newThread(task);
        thread.start();
        thread.join();
    }

    @Test
    void aThreadReportsToItsFactorysOwnerRegardlessOfItsStarter() throws Exception {
        ThreadFactory workers = StoreThreads.ownedBy(own, () -> StoreThreads.daemon("worker"));

        StoreThreads.ownedBy(
                        other,
                        () -> workers.newThread(() -> StoreThreads.daemon("child")
                                .newThread(StoreThreadsTest::overflow)
                                .start()))
                .start();

        await().dontCatchUncaughtExceptions().until(() -> own.problem() != null);
        assertThat(own.problem()).contains("'child'", "java.lang.StackOverflowError", "restart the process");
        assertThat(other.problem()).isNull();
    }

    @Test
    void anExceptionIsNotFatal() throws Exception {
        run(StoreThreads.ownedBy(own, () -> StoreThreads.daemon("worker")), () -> {
            throw new IllegalStateException("expected");
        });

        assertThat(own.problem()).isNull();
    }

    @Test
    void aPeriodicTaskIsRepeatedAfterAnError() {
        ScheduledExecutorService timer = StoreThreads.ownedBy(own, () -> StoreThreads.timer("timer"));
        try {
            var _ = timer.scheduleWithFixedDelay(StoreThreadsTest::overflow, 0, 1, TimeUnit.MILLISECONDS);

            await().until(() -> own.count() > 1);
            assertThat(own.problem()).contains("'timer'");
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void anErrorIsRecordedWhileTheHeapIsFull() throws Exception {
        Process child = new ProcessBuilder(
                        Jvm.command("-Xmx16m", "-cp", System.getProperty("java.class.path"), FullHeap.class.getName()))
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("problem: thread 'filler' failed with java.lang.OutOfMemoryError");
        } finally {
            child.destroyForcibly();
        }
    }

    /** Fills the heap to the last byte on a thread of a store, and frees it only after that thread has died. */
    static final class FullHeap {
        private static Object @Nullable [] retained;

        private FullHeap() {}

        public static void main(String[] args) throws InterruptedException {
            FatalErrors errors = new FatalErrors();
            Thread filler = StoreThreads.ownedBy(errors, () -> StoreThreads.daemon("filler"))
                    .newThread(() -> {
                        while (true) {
                            retained = new Object[] {retained};
                        }
                    });
            // Initializes the JDK's classes for printing. A class whose initializer runs out of heap can never be used
            // again.
            System.out.println("filling the heap");
            filler.start();
            filler.join();
            retained = null;
            System.out.println("problem: " + errors.problem());
        }
    }
}
