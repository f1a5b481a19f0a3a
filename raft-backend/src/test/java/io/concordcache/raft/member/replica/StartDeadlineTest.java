package io.concordcache.raft.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartDeadlineTest {
    private static final long MB = 1 << 20;

    private long bytes;
    private long seconds;

    private long secondsUntilItPasses(boolean isLoading, long arrivingPerSecond, long totalBytes) {
        StartDeadline deadline = new StartDeadline(() -> bytes, () -> 0, () -> TimeUnit.SECONDS.toNanos(seconds));
        while (!deadline.hasPassed(isLoading)) {
            seconds++;
            bytes = Math.min(totalBytes, bytes + arrivingPerSecond);
        }
        assertThat(deadline.seconds()).isEqualTo(seconds);
        return seconds;
    }

    @Test
    void allowsTwoMinutesWithoutData() {
        assertThat(secondsUntilItPasses(true, 0, 0)).isEqualTo(120);
    }

    @Test
    void extendsTheDeadlineForReceivedData() {
        assertThat(secondsUntilItPasses(false, 10 * MB, 4_000 * MB)).isEqualTo(120 + 40 * 60);
    }

    @Test
    void extendsTheDeadlineForLogReplay() {
        bytes = 1_000 * MB;
        assertThat(secondsUntilItPasses(true, 0, bytes)).isEqualTo(120 + 10 * 60);
    }

    @Test
    void theWaitForAnotherJoiningMemberDoesNotCount() {
        assertThat(secondsUntilItPassesWhenDeferredFor(600)).isEqualTo(600 + 120);
    }

    @Test
    void aMembershipChangeThatNeverEndsIsAwaitedForAnHour() {
        assertThat(secondsUntilItPassesWhenDeferredFor(Long.MAX_VALUE)).isEqualTo(3600 + 120);
    }

    private long secondsUntilItPassesWhenDeferredFor(long deferredSeconds) {
        StartDeadline deadline = new StartDeadline(() -> 0, () -> 0, () -> TimeUnit.SECONDS.toNanos(seconds));
        while (!deadline.hasPassed(false)) {
            if (++seconds <= deferredSeconds) {
                deadline.deferred();
            }
        }
        return seconds;
    }

    @ParameterizedTest
    @CsvSource({"true, 600, 720", "true, 100000, 3720", "false, 600, 120"})
    void aSlowReplayIsAwaitedForUpToAnHour(boolean isLoading, long replaySeconds, long expected) {
        StartDeadline deadline = new StartDeadline(
                () -> 0, () -> Math.min(seconds, replaySeconds), () -> TimeUnit.SECONDS.toNanos(seconds));
        while (!deadline.hasPassed(isLoading)) {
            seconds++;
        }
        assertThat(seconds).isEqualTo(expected);
    }

    @Test
    void storedDataDoesNotProlongTheWaitForAQuorum() {
        bytes = 1_000 * MB;
        assertThat(secondsUntilItPasses(false, 0, bytes)).isEqualTo(120);
    }
}
