package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.Cache;

/** More loaders of {@code retrieve} wait for a nested call than there are threads for them. */
@Tag("slow")
class NestedRetrieveTest {
    private static final int THREADS = 64;

    @Test
    void loadersMayWaitForTheirOwnCalls() {
        try (Application application = new Application(List.of())) {
            Cache cache = application.cache("values");
            CompletableFuture<Boolean> allQueued = new CompletableFuture<>();
            List<CompletableFuture<String>> calls = IntStream.range(0, 200)
                    .mapToObj(i -> cache.retrieve("outer " + i, () -> {
                        result(allQueued);
                        return CompletableFuture.completedFuture(
                                result(cache.retrieve("inner " + i % 10, Source.of("loaded"))));
                    }))
                    .toList();
            allQueued.complete(true);

            assertThat(calls).extracting(Waits::result).containsOnly("loaded");
        }
    }

    @Test
    @Timeout(30)
    void loadersMayWaitForALoadThatBeganBeforeThem() {
        try (Application application = new Application(List.of())) {
            Cache cache = application.cache("values");
            Source rates = Source.pending();
            CompletableFuture<String> first = cache.retrieve("rates", rates);
            rates.awaitCall();
            AtomicInteger waiting = new AtomicInteger();
            List<CompletableFuture<String>> calls = IntStream.range(0, 200)
                    .mapToObj(i -> cache.retrieve("outer " + i, () -> {
                        CompletableFuture<String> nested = cache.retrieve("rates", rates);
                        waiting.incrementAndGet();
                        return CompletableFuture.completedFuture(result(nested));
                    }))
                    .toList();
            await().until(() -> waiting.get() >= THREADS);

            rates.complete("loaded");

            assertThat(calls).extracting(Waits::result).containsOnly("loaded");
            assertThat(result(first)).isEqualTo("loaded");
            assertThat(rates.calls()).isOne();
        }
    }
}
