package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class DeadlockAwareLockTest {
    private static final long LONG = TimeUnit.MINUTES.toNanos(1);

    /** Acquires one lock, then waits for another. */
    private static final class Waiting {
        final AtomicReference<DeadlockAwareLock.Result> came = new AtomicReference<>();
        private final Thread thread;

        Waiting(DeadlockAwareLock has, DeadlockAwareLock wants) {
            thread = new Thread(() -> {
                assertThat(has.enter(LONG)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
                DeadlockAwareLock.Result wait = wants.enter(LONG);
                if (wait == DeadlockAwareLock.Result.ENTERED) {
                    wants.leave();
                }
                has.leave();
                came.set(wait);
            });
            thread.start();
            await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        }

        void end() throws InterruptedException {
            thread.join(TimeUnit.NANOSECONDS.toMillis(LONG));
            assertThat(came).hasValue(DeadlockAwareLock.Result.ENTERED);
        }
    }

    @Test
    void detectsDeadlocks() throws Exception {
        DeadlockAwareLock first = new DeadlockAwareLock();
        DeadlockAwareLock second = new DeadlockAwareLock();
        DeadlockAwareLock third = new DeadlockAwareLock();
        assertThat(first.enter(LONG)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
        Waiting one = new Waiting(second, first);
        Waiting two = new Waiting(third, second);
        assertThat(second.enter(LONG)).isEqualTo(DeadlockAwareLock.Result.CIRCLE);
        assertThat(third.enter(LONG)).as("over another").isEqualTo(DeadlockAwareLock.Result.CIRCLE);
        assertThat(third.isHeldByCurrentThread()).isFalse();
        first.leave();
        one.end();
        two.end();
        assertThat(third.enter(LONG)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
    }

    @Test
    void isReentrant() {
        DeadlockAwareLock turn = new DeadlockAwareLock();
        assertThat(turn.enter(0)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
        assertThat(turn.enter(0)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
        turn.leave();
        assertThat(turn.isHeldByCurrentThread()).isTrue();
        turn.leave();
        assertThat(turn.isHeldByCurrentThread()).isFalse();
    }

    @Test
    void aWaitEndsOnTimeoutOrInterrupt() throws Exception {
        DeadlockAwareLock free = new DeadlockAwareLock();
        DeadlockAwareLock held = new DeadlockAwareLock();
        assertThat(free.enter(0)).isEqualTo(DeadlockAwareLock.Result.ENTERED);
        Waiting other = new Waiting(held, free);
        DeadlockAwareLock elsewhere = new DeadlockAwareLock();
        AtomicReference<DeadlockAwareLock.Result> late = new AtomicReference<>();
        AtomicReference<DeadlockAwareLock.Result> interrupted = new AtomicReference<>();
        Thread impatient = new Thread(() -> {
            late.set(held.enter(1));
            Thread.currentThread().interrupt();
            interrupted.set(elsewhere.enter(LONG));
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        });
        impatient.start();
        impatient.join(TimeUnit.NANOSECONDS.toMillis(LONG));
        assertThat(late).hasValue(DeadlockAwareLock.Result.GIVEN_UP);
        assertThat(interrupted).hasValue(DeadlockAwareLock.Result.GIVEN_UP);
        free.leave();
        other.end();
    }
}
