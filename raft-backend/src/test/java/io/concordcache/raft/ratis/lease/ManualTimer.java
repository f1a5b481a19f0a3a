package io.concordcache.raft.ratis.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A clock and a scheduler without a thread. Time passes and tasks run only when the test says so. */
final class ManualTimer extends ScheduledThreadPoolExecutor {
    private final List<Task> tasks = new ArrayList<>();
    private final Object running = new Object();
    private volatile long now;

    ManualTimer() {
        super(0);
    }

    long now() {
        return now;
    }

    synchronized void pass(long nanos) {
        now = now + nanos;
    }

    /** Runs the tasks that are due, one at a time. */
    void runDue() {
        synchronized (running) {
            for (Task next = takeDue(); next != null; next = takeDue()) {
                if (!next.isCancelled()) {
                    next.action.run(); // not through the future, which would hide a failure
                }
            }
        }
    }

    private synchronized Task takeDue() {
        for (int i = 0; i < tasks.size(); i++) {
            if (tasks.get(i).time <= now) {
                return tasks.remove(i);
            }
        }
        return null;
    }

    @Override
    public synchronized ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
        Task task = new Task(action, now + unit.toNanos(delay));
        tasks.add(task);
        return task;
    }

    private final class Task extends FutureTask<Void> implements ScheduledFuture<Void> {
        private final Runnable action;
        private final long time;

        Task(Runnable action, long time) {
            super(action, null);
            this.action = action;
            this.time = time;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(time - now, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
