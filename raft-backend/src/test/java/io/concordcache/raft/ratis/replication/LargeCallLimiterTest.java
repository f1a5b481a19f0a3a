package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LargeCallLimiterTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(20);

    @Test
    void requestsWaitInTheOrderOfArrival() throws Exception {
        LargeCallLimiter limiter = new LargeCallLimiter(() -> 10, LONG, LONG);
        LargeCallLimiter.Permit first = limiter.acquire(6);
        FutureTask<LargeCallLimiter.Permit> overTheLimit = waiting(limiter, 20);
        FutureTask<LargeCallLimiter.Permit> small = waiting(limiter, 1);

        first.release();
        LargeCallLimiter.Permit second = overTheLimit.get();
        assertThat(small).isNotDone();

        second.release();
        assertThat(small.get()).isNotNull();
    }

    @Test
    void aStalledPermitExpires() throws Exception {
        LargeCallLimiter limiter = new LargeCallLimiter(() -> 10, SHORT, LONG);
        var _ = limiter.acquire(10);

        assertThat(limiter.acquire(10)).isNotNull();
    }

    @Test
    void theWaitIsBounded() throws Exception {
        LargeCallLimiter limiter = new LargeCallLimiter(() -> 10, LONG, SHORT);
        var _ = limiter.acquire(6);

        assertThatThrownBy(() -> limiter.acquire(6))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("behind other large requests");
        assertThat(limiter.acquire(4)).isNotNull();
    }

    private static FutureTask<LargeCallLimiter.Permit> waiting(LargeCallLimiter limiter, long bytes) {
        FutureTask<LargeCallLimiter.Permit> task = new FutureTask<>(() -> limiter.acquire(bytes));
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        await().pollInterval(Duration.ofMillis(5)).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }
}
