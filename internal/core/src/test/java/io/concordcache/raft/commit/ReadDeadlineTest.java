package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.store.CacheStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ReadDeadlineTest {
    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(1);

    private final CompletableFuture<Thread> prober = new CompletableFuture<>();
    private final CompletableFuture<Void> probe = new CompletableFuture<>();
    private final CompletableFuture<Void> response = new CompletableFuture<>();
    private final CacheStore store = (CacheStore) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (self, method, arguments) -> {
                if (method.getName().equals("operationTimeout")) {
                    return OPERATION_TIMEOUT;
                }
                prober.complete(Thread.currentThread());
                return probe.join();
            });
    private final ReadDeadline deadline = new ReadDeadline(store, Duration.ofMillis(5), "read-timeout");

    @AfterEach
    void endProbe() {
        probe.complete(null);
    }

    private long read() {
        return deadline.call(() -> ReadDeadline.limit(response, OPERATION_TIMEOUT.toNanos()));
    }

    @Test
    void onlyTheFirstReadWaits() {
        assertThatThrownBy(this::read).matches(ReadDeadline::isCauseOf);
        assertThatThrownBy(this::read).hasMessageContaining("read-timeout");
        assertThat(deadline.await(response)).isFalse();

        assertThat(deadline.timeouts()).isOne();
    }

    @Test
    void localReadsAndOtherCallsAreNotAffected() {
        assertThatThrownBy(this::read).matches(ReadDeadline::isCauseOf);

        String local = deadline.call(() -> "local");
        long exempt = deadline.call(() -> ReadDeadline.exempt(() -> ReadDeadline.limit(response, 7)));

        assertThat(local).isEqualTo("local");
        assertThat(exempt).isEqualTo(7);
        assertThat(ReadDeadline.limit(response, 7)).isEqualTo(7);
    }

    @Test
    void oneSlowRequestAffectsOtherThreadsOnlyUntilTheProbeSucceeds() throws InterruptedException {
        assertThat(CompletableFuture.supplyAsync(() -> deadline.await(response), task -> new Thread(task).start())
                        .join())
                .isFalse();
        assertThat(deadline.isBypassing()).isTrue();

        probe.complete(null);
        prober.join().join();

        assertThat(deadline.isBypassing()).isFalse();
    }

    @Test
    void theAdaptiveTimeoutFollowsTheNetworkButNotAnOutlier() {
        ReadDeadline adaptive = new ReadDeadline(store, ReadDeadline.ADAPTIVE, "read-timeout");

        assertThat(timeoutMillisAfter(adaptive, 1, 5_000)).isEqualTo(100);
        assertThat(timeoutMillisAfter(adaptive, 50, 150)).isBetween(590L, 600L);
        assertThat(timeoutMillisAfter(adaptive, 10, 10)).isEqualTo(100);
    }

    private static long timeoutMillisAfter(ReadDeadline adaptive, int responses, long millis) {
        IntStream.range(0, responses).forEach(i -> adaptive.recordResponse(TimeUnit.MILLISECONDS.toNanos(millis)));
        return TimeUnit.NANOSECONDS.toMillis(adaptive.timeoutNanos());
    }
}
