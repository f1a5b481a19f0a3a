package io.concordcache.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
}
