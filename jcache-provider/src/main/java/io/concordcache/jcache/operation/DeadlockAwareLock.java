package io.concordcache.jcache.operation;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is held while code of the user's runs. Such code may call caches, and so wait for other turns; nobody waits in
 * a circle, over whatever caches and stores of this JVM it may go. Fair, reentrant, thread-safe.
 */
public final class DeadlockAwareLock {
    /** Who waits for what. Guarded by itself. */
    private static final Map<Thread, DeadlockAwareLock> WAITING = new HashMap<>();

    /** Most turns take microseconds: less than it takes to sleep and be woken, which all that come meanwhile would have to do, too. */
    private static final int SPINS = Runtime.getRuntime().availableProcessors() > 1 ? 512 : 0;

    /** What came of waiting. */
    public enum Wait {
        /** It is this thread's turn, until it leaves. */
        ENTERED,
        /** It took too long, or the thread was interrupted. */
        GIVEN_UP,
        /** Whoever has the turn waits for this thread. */
        CIRCLE
    }

    private static final class Lock extends ReentrantLock {
        private static final long serialVersionUID = 1;

        Lock() {
            super(true);
        }

        @Nullable
        Thread owner() {
            return getOwner();
        }
    }

    private final Lock lock = new Lock();

    /** Takes the turn if nobody has it or wants it. */
    public boolean tryEnter() {
        return lock.tryLock();
    }

    /** Waits for the turn, at most so long. An interrupt ends the wait, and stays set. */
    public Wait enter(long nanos) {
        Thread self = Thread.currentThread();
        for (int i = 0; i < SPINS && lock.isLocked() && !isMine() && !lock.hasQueuedThreads(); i++) {
            Thread.onSpinWait();
        }
        try {
            if (lock.tryLock(0, TimeUnit.NANOSECONDS)) {
                return Wait.ENTERED;
            }
            synchronized (WAITING) {
                if (waitsFor(self)) {
                    return Wait.CIRCLE;
                }
                WAITING.put(self, this);
            }
            try {
                return lock.tryLock(nanos, TimeUnit.NANOSECONDS) ? Wait.ENTERED : Wait.GIVEN_UP;
            } finally {
                synchronized (WAITING) {
                    WAITING.remove(self);
                }
            }
        } catch (InterruptedException e) {
            self.interrupt();
            return Wait.GIVEN_UP;
        }
    }

    /** Whether whoever has this turn waits for one that the thread has, over others perhaps. */
    private boolean waitsFor(Thread thread) {
        DeadlockAwareLock turn = this;
        while (turn != null) {
            Thread owner = turn.lock.owner();
            if (owner == thread) {
                return true;
            }
            DeadlockAwareLock next = owner == null ? null : WAITING.get(owner);
            turn = next == turn ? null : next; // it has just got what it waited for
        }
        return false;
    }

    public boolean isMine() {
        return lock.isHeldByCurrentThread();
    }

    /** Whether this thread has the turn, and has not re-entered it. */
    boolean isHeldOnce() {
        return lock.getHoldCount() == 1;
    }

    /** Gives back what this thread has entered. */
    public void leave() {
        lock.unlock();
    }
}
