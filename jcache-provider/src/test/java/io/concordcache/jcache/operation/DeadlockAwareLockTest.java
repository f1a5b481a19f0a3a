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
        final AtomicReference<DeadlockAwareLock.Wait> came = new AtomicReference<>();
        private final Thread thread;

        Waiting(DeadlockAwareLock has, DeadlockAwareLock wants) {
            thread = new Thread(() -> {
                assertThat(has.enter(LONG)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
                DeadlockAwareLock.Wait wait = wants.enter(LONG);
                if (wait == DeadlockAwareLock.Wait.ENTERED) {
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
            assertThat(came).hasValue(DeadlockAwareLock.Wait.ENTERED);
        }
    }

    @Test
    void nobodyWaitsInACircle() throws Exception {
        DeadlockAwareLock first = new DeadlockAwareLock();
        DeadlockAwareLock second = new DeadlockAwareLock();
        DeadlockAwareLock third = new DeadlockAwareLock();
        assertThat(first.enter(LONG)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
        Waiting one = new Waiting(second, first);
        Waiting two = new Waiting(third, second);
        assertThat(second.enter(LONG)).isEqualTo(DeadlockAwareLock.Wait.CIRCLE);
        assertThat(third.enter(LONG)).as("over another").isEqualTo(DeadlockAwareLock.Wait.CIRCLE);
        assertThat(third.isMine()).isFalse();
        first.leave();
        one.end();
        two.end();
        assertThat(third.enter(LONG)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
    }

    @Test
    void whoHasTheTurnMayTakeItAgain() {
        DeadlockAwareLock turn = new DeadlockAwareLock();
        assertThat(turn.enter(0)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
        assertThat(turn.enter(0)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
        turn.leave();
        assertThat(turn.isMine()).isTrue();
        turn.leave();
        assertThat(turn.isMine()).isFalse();
    }

    @Test
    void aWaitEndsInTimeOrByAnInterrupt() throws Exception {
        DeadlockAwareLock free = new DeadlockAwareLock();
        DeadlockAwareLock held = new DeadlockAwareLock();
        assertThat(free.enter(0)).isEqualTo(DeadlockAwareLock.Wait.ENTERED);
        Waiting other = new Waiting(held, free);
        DeadlockAwareLock elsewhere = new DeadlockAwareLock();
        AtomicReference<DeadlockAwareLock.Wait> late = new AtomicReference<>();
        AtomicReference<DeadlockAwareLock.Wait> interrupted = new AtomicReference<>();
        Thread impatient = new Thread(() -> {
            late.set(held.enter(1));
            Thread.currentThread().interrupt();
            interrupted.set(elsewhere.enter(LONG));
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        });
        impatient.start();
        impatient.join(TimeUnit.NANOSECONDS.toMillis(LONG));
        assertThat(late).hasValue(DeadlockAwareLock.Wait.GIVEN_UP);
        assertThat(interrupted).hasValue(DeadlockAwareLock.Wait.GIVEN_UP);
        free.leave();
        other.end();
    }
}
