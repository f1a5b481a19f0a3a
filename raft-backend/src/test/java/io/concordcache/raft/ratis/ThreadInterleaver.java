package io.concordcache.raft.ratis;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/**
 * Runs threads one at a time and switches only at their pause points, in the order that the test chooses. This makes
 * interleavings of blocking code reproducible.
 */
public final class ThreadInterleaver {

    /** A scheduled thread. */
    public static final class ScheduledThread {
        private final Semaphore go = new Semaphore(0);
        private final Thread thread;
        private volatile boolean waits;

        private ScheduledThread(Runnable task) {
            thread = new Thread(task, "turn");
            thread.setDaemon(true);
        }

        private boolean hasEnded() {
            return thread.getState() == Thread.State.TERMINATED;
        }
    }

    private final List<ScheduledThread> all = new CopyOnWriteArrayList<>();
    private volatile boolean ended;

    /** Starts a thread, which runs until it pauses. */
    public void begin(Runnable task) {
        ScheduledThread turn = new ScheduledThread(task);
        all.add(turn);
        turn.thread.start();
        settle();
    }

    /** A pause point. Does nothing on a thread that this scheduler did not start. */
    public void pause() {
        for (ScheduledThread turn : all) {
            if (turn.thread == Thread.currentThread() && !ended) {
                turn.waits = true;
                turn.go.acquireUninterruptibly();
            }
        }
    }

    /** Returns the threads that can resume, in start order. */
    public List<ScheduledThread> waiting() {
        return all.stream().filter(turn -> turn.waits).toList();
    }

    /** Resumes a thread until it pauses, finishes or is blocked by a paused one. */
    public void next(ScheduledThread turn) {
        turn.waits = false;
        turn.go.release();
        settle();
    }

    private void settle() {
        while (all.stream().anyMatch(turn -> !isSettled(turn))) {
            Thread.yield();
        }
    }

    private boolean isSettled(ScheduledThread turn) {
        return turn.waits || turn.hasEnded() || isBlocked(turn.thread);
    }

    /** Excludes a thread that is about to run because its blocker has just released the lock. */
    private boolean isBlocked(Thread thread) {
        if (thread.getState() != Thread.State.BLOCKED) {
            return false;
        }
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        return info != null
                && all.stream().anyMatch(turn -> turn.waits && turn.thread.threadId() == info.getLockOwnerId());
    }

    /** Releases all threads, and disables the pause points. */
    public void end() {
        ended = true;
        all.forEach(turn -> turn.go.release());
    }
}
