package io.concordcache.raft.ratis;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/**
 * Threads of which one runs at a time, and another only where they say that it may: whoever holds this says which. So each order
 * can be had again, with code that blocks.
 */
public final class Turns {

    /** One of the threads. */
    public static final class Turn {
        private final Semaphore go = new Semaphore(0);
        private final Thread thread;
        private volatile boolean waits;

        private Turn(Runnable task) {
            thread = new Thread(task, "turn");
            thread.setDaemon(true);
        }

        private boolean hasEnded() {
            return thread.getState() == Thread.State.TERMINATED;
        }
    }

    private final List<Turn> all = new CopyOnWriteArrayList<>();
    private volatile boolean ended;

    /** Begins a thread, which runs until it pauses. */
    public void begin(Runnable task) {
        Turn turn = new Turn(task);
        all.add(turn);
        turn.thread.start();
        settle();
    }

    /** Another may go first; nothing in a thread that was not begun here. */
    public void pause() {
        for (Turn turn : all) {
            if (turn.thread == Thread.currentThread() && !ended) {
                turn.waits = true;
                turn.go.acquireUninterruptibly();
            }
        }
    }

    /** Those that can go on, in the order in which they began. */
    public List<Turn> waiting() {
        return all.stream().filter(turn -> turn.waits).toList();
    }

    /** It goes on until it pauses, ends or is blocked by one that waits. */
    public void next(Turn turn) {
        turn.waits = false;
        turn.go.release();
        settle();
    }

    private void settle() {
        while (all.stream().anyMatch(turn -> !isSettled(turn))) {
            Thread.yield();
        }
    }

    private boolean isSettled(Turn turn) {
        return turn.waits || turn.hasEnded() || isBlocked(turn.thread);
    }

    /** Not one that is about to go on, because who blocked it has just left. */
    private boolean isBlocked(Thread thread) {
        if (thread.getState() != Thread.State.BLOCKED) {
            return false;
        }
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
        return info != null
                && all.stream().anyMatch(turn -> turn.waits && turn.thread.getId() == info.getLockOwnerId());
    }

    /** All go on, and nobody waits any more. */
    public void end() {
        ended = true;
        all.forEach(turn -> turn.go.release());
    }
}
