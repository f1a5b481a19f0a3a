package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.value.Bytes;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class KeyLocksTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @AfterEach
    void end() {
        mayEnd.countDown();
        pool.shutdownNow();
    }

    private static boolean await(CountDownLatch latch, long millis) {
        try {
            return latch.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private String hang() {
        begun.countDown();
        assertThat(await(mayEnd, 20_000)).isTrue();
        return "hung";
    }

    @Test
    void aHungComputationDoesNotBlockOthersForever() throws Exception {
        KeyLocks locks = new KeyLocks(Duration.ofMillis(10));
        Future<String> hanging = pool.submit(() -> locks.runComputation(1, KEY, this::hang));
        assertThat(await(begun, 20_000)).isTrue();
        assertThat(locks.runComputation(2, KEY, () -> "another cache")).isEqualTo("another cache");
        long started = System.nanoTime();
        assertThat(locks.runComputation(1, KEY, () -> "went on")).isEqualTo("went on");
        assertThat(System.nanoTime() - started)
                .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(10L * KeyLocks.MAX_WAIT_TIMEOUTS));
        assertThat(hanging).isNotDone();
        mayEnd.countDown();
        assertThat(hanging.get(20, TimeUnit.SECONDS)).isEqualTo("hung");
    }

    /** The value was stored, and may have been removed before the late visit began. */
    @Test
    void aResultIsNotSharedWithACallerThatArrivedAfterItsWriteWasSent() {
        KeyLocks locks = new KeyLocks(Duration.ofSeconds(5));
        try (KeyLocks.Visit loader = locks.visit(1, Bytes.EMPTY);
                KeyLocks.Visit early = locks.visit(1, Bytes.EMPTY)) {
            loader.coverArrivals();
            try (KeyLocks.Visit late = locks.visit(1, Bytes.EMPTY)) {
                loader.loaded(Bytes.EMPTY);

                assertThat(early.loadedMeanwhile()).isNotNull();
                assertThat(late.loadedMeanwhile()).isNull();
            }
        }
    }

    @Test
    void aPlainWriteWaitsBriefly() {
        KeyLocks locks = new KeyLocks(Duration.ofMinutes(1));
        Future<String> hanging = pool.submit(() -> locks.runComputation(1, KEY, this::hang));
        assertThat(await(begun, 20_000)).isTrue();
        assertThat(locks.runWrite(1, KEY, () -> "written")).isEqualTo("written");
        assertThat(hanging).isNotDone();
    }

    @Test
    void aTimedOutWaiterFailsWithItsPredecessor() {
        KeyLocks locks = new KeyLocks(Duration.ofMillis(300));
        CountDownLatch second = new CountDownLatch(1);
        Future<String> first = pool.submit(() -> locks.runComputation(1, KEY, () -> {
            begun.countDown();
            assertThat(await(second, 1000)).as("the other began").isFalse();
            throw new CacheUnavailableException("no answer", new IllegalStateException());
        }));
        assertThat(await(begun, 20_000)).isTrue();
        Future<String> waiting = pool.submit(() -> locks.runComputation(1, KEY, () -> {
            second.countDown();
            return "computed";
        }));
        assertThat(first)
                .failsWithin(20, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(CacheUnavailableException.class);
        assertThat(waiting)
                .failsWithin(20, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(CacheUnavailableException.class)
                .withMessageContaining("not applied");
        assertThat(locks.runComputation(1, KEY, () -> "later")).isEqualTo("later");
    }
}
