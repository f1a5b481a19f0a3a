package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TieredPoolsTest {
    private final TieredPools pools = new TieredPools("tasks", 1, Duration.ZERO, Thread::new);

    private CompletableFuture<Integer> call(int nestedCalls) {
        return CompletableFuture.supplyAsync(
                        () -> nestedCalls == 0 ? 0 : 1 + call(nestedCalls - 1).join(), pools.forCurrentThread())
                .orTimeout(20, TimeUnit.SECONDS);
    }

    @Test
    void tasksThatOccupyAllThreadsMayWaitForSevenNestedCalls() {
        List<CompletableFuture<Integer>> calls =
                Stream.generate(() -> call(7)).limit(10).toList();

        assertThat(calls).extracting(CompletableFuture::join).containsOnly(7);
    }
}
