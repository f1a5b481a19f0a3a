package io.concordcache.raft.member;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Expiry;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link ControlCommand.Tick} when an entry is due to expire, so that it expires without traffic. Sends at most one
 * every 10 ms.
 */
final class ExpiryTicker {
    private static final long MIN_DELAY_MILLIS = 10;

    private final LeaderClock clock;
    private final ScheduledExecutorService scheduler;
    private final GroupCommit commit;
    private volatile long scheduledFor = Expiry.NEVER;
    private @Nullable ScheduledFuture<?> scheduled;

    ExpiryTicker(LeaderClock clock, ScheduledExecutorService scheduler, GroupCommit commit) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.commit = commit;
    }

    /**
     * Schedules a tick for the next expiry, in milliseconds of the replicated clock; {@link Expiry#NEVER} if there is
     * none.
     */
    void scheduleAt(long deadlineMillis) {
        if (deadlineMillis < scheduledFor) {
            schedule(deadlineMillis);
        }
    }

    private synchronized void schedule(long deadlineMillis) {
        if (deadlineMillis >= scheduledFor) {
            return;
        }
        if (scheduled != null) {
            scheduled.cancel(false);
        }
        long delay = Math.max(MIN_DELAY_MILLIS, deadlineMillis - clock.millis());
        try {
            scheduled = scheduler.schedule(() -> tick(deadlineMillis), delay, TimeUnit.MILLISECONDS);
            scheduledFor = deadlineMillis;
        } catch (RejectedExecutionException e) {
            scheduled = null; // the store is closing
        }
    }

    private void tick(long deadlineMillis) {
        synchronized (this) {
            scheduledFor = Expiry.NEVER;
            scheduled = null;
        }
        // An applied tick reports the next deadline; a failed one is retried.
        var _ = commit.submit(new ControlCommand.Tick(), 1).whenComplete((outcomes, failure) -> {
            if (failure != null) {
                scheduleAt(deadlineMillis);
            }
        });
    }
}
