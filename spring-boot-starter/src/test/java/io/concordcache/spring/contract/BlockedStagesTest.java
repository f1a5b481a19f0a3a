package io.concordcache.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;

/** More stages of {@code retrieve} block than there are threads for them. */
@Tag("slow")
class BlockedStagesTest {
    @Test
    void stagesDoNotStarveTheChainThatTheyWaitFor() {
        try (Application application = new Application(List.of())) {
            Cache cache = application.cache("values");
            Source source = Source.pending();
            CompletableFuture<String> own =
                    cache.retrieve("slow", source).thenCompose(value -> cache.retrieve("next", Source.of(value)));
            source.awaitCall();
            AtomicInteger blocked = new AtomicInteger();
            Thread caller = Thread.currentThread();
            Runnable stage = () -> {
                if (!Thread.currentThread().equals(caller)) {
                    blocked.incrementAndGet();
                    own.join();
                }
            };
            try {
                await().pollInSameThread().pollInterval(Duration.ofMillis(10)).until(() -> {
                    for (int i = 0; i < 10; i++) {
                        cache.retrieve("fast", Source.of("fast")).thenRun(stage);
                    }
                    if (blocked.get() >= 64) {
                        source.complete("loaded");
                    }
                    return own.isDone();
                });
                assertThat(own).isCompletedWithValue("loaded");
            } finally {
                own.cancel(false);
            }
        }
    }
}
