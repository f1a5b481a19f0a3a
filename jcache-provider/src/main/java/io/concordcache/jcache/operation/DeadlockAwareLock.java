package io.concordcache.jcache.operation;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is held while user code runs. That code may call caches and so wait for other such locks; a wait that
 * would deadlock is detected, across all caches and stores of this JVM. Fair, reentrant and thread-safe.
 */
public final class DeadlockAwareLock {
    /** The wait-for graph: the lock that each thread is waiting for. Guarded by itself. */
    private static final Map<Thread, DeadlockAwareLock> WAITING = new HashMap<>();

    /**
     * The lock is usually held for microseconds, less than parking and waking takes; and once one thread parks, later
     * ones must too.
     */
    private static final int SPINS = Runtime.getRuntime().availableProcessors() > 1 ? 512 : 0;

    /** The result of waiting for the lock. */
    public enum Wait {
        /** The lock was acquired. */
        ENTERED,
        /** The wait timed out or was interrupted. */
        GIVEN_UP,
        /** Waiting would deadlock: the holder is waiting for this thread. */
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

    /** Acquires the lock if it is free, even if other threads are queued. */
    public boolean tryEnter() {
        return lock.tryLock();
    }

    /** Waits for the lock up to the timeout. An interrupt ends the wait; the interrupt flag stays set. */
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

    /** Returns whether this lock's holder waits, directly or transitively, for a lock that the thread holds. */
    private boolean waitsFor(Thread thread) {
        DeadlockAwareLock awaited = this;
        while (awaited != null) {
            Thread owner = awaited.lock.owner();
            if (owner == thread) {
                return true;
            }
            DeadlockAwareLock next = owner == null ? null : WAITING.get(owner);
            awaited = next == awaited ? null : next; // the owner has just acquired the lock it waited for
        }
        return false;
    }

    public boolean isMine() {
        return lock.isHeldByCurrentThread();
    }

    /** Returns whether this thread holds the lock without having re-entered it. */
    boolean isHeldOnce() {
        return lock.getHoldCount() == 1;
    }

    /** Releases the lock. */
    public void leave() {
        lock.unlock();
    }
}
