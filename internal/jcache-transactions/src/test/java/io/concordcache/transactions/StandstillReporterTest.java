package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.LogLines;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StandstillReporterTest {
    private static final int TASKS = 500;

    private final AtomicInteger finished = new AtomicInteger();

    private void submit(String subject, Semaphore permits) {
        StandstillReporter reporter =
                new StandstillReporter(subject, new OffloadExecutor(1, Duration.ZERO, Thread::new), 1, Thread::new);
        for (int i = 0; i < TASKS; i++) {
            reporter.execute(() -> {
                permits.acquireUninterruptibly();
                finished.incrementAndGet();
            });
        }
    }

    @Test
    void aStandstillIsReportedButALongQueueIsNot() {
        Semaphore busy = new Semaphore(0);
        Semaphore blocked = new Semaphore(0);
        try (LogLines log = new LogLines(StandstillReporter.class.getName())) {
            submit("busy tasks", busy);
            submit("stuck tasks", blocked);
            await().during(Duration.ofMillis(200)).untilAsserted(() -> {
                busy.release(Math.max(1, busy.getQueueLength()));
                assertThat(log.all())
                        .singleElement()
                        .asString()
                        .contains("stuck tasks", "4 s", "499 tasks", "loader", "an executor of its own");
            });
        } finally {
            busy.release(2 * TASKS);
            blocked.release(2 * TASKS);
        }
        await().untilAsserted(() -> assertThat(finished).hasValue(2 * TASKS));
    }
}
