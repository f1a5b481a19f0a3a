package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.LogLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StarvationGuardTest {
    private static final int TASKS = 500;

    private final AtomicInteger finished = new AtomicInteger();

    private void submit(String subject, Semaphore permits) {
        StarvationGuard guard =
                new StarvationGuard(subject, new OffloadExecutor(1, Duration.ZERO, Thread::new), 1, Thread::new);
        for (int kind = 1; kind <= TASKS; kind++) {
            guard.execute(
                    () -> {
                        permits.acquireUninterruptibly();
                        finished.incrementAndGet();
                    },
                    kind);
        }
    }

    @Test
    void aStandstillIsBoundedAndReportedButALongQueueIsNot() {
        Semaphore busy = new Semaphore(0);
        Semaphore blocked = new Semaphore(0);
        try (LogLines log = new LogLines(StarvationGuard.class.getName())) {
            submit("busy tasks", busy);
            submit("stuck tasks", blocked);
            await().during(Duration.ofMillis(200)).untilAsserted(() -> {
                busy.release(Math.max(1, busy.getQueueLength()));
                assertThat(log.all())
                        .singleElement()
                        .asString()
                        .contains("stuck tasks", "4 s", "loader", "an executor of its own");
            });
            assertThat(blocked.getQueueLength()).isEqualTo(1 + 64);
        } finally {
            busy.release(2 * TASKS);
            blocked.release(2 * TASKS);
        }
        await().untilAsserted(() -> assertThat(finished).hasValue(2 * TASKS));
    }

    @Test
    void aTaskInTheMiddleOfABurstIsToldApartByItsClass() {
        Semaphore loaded = new Semaphore(0);
        List<Runnable> queue = new ArrayList<>();
        StarvationGuard guard = new StarvationGuard("tasks", queue::add, 1, Thread::new);
        Runnable hit = () -> {
            loaded.acquireUninterruptibly();
            finished.incrementAndGet();
        };
        for (int i = 0; i <= 40; i++) {
            guard.execute(i == 20 ? () -> loaded.release(40) : hit, 0); // no stack trace is taken in a burst
        }
        new Thread(() -> queue.forEach(Runnable::run)).start();
        try {
            await().untilAsserted(() -> assertThat(finished).hasValue(40));
        } finally {
            loaded.release(40);
        }
    }
}
