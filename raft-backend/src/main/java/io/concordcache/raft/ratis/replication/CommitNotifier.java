package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.ratis.link.RaftPeers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.TimeDuration;

/**
 * Sends followers the commit index when no further entry carries it; Ratis would wait for the next entry or heartbeat.
 * Under load it sends nothing. It sends an index once, and again only if the reply shows that the follower is still behind.
 */
public final class CommitNotifier {
    private static final long PAUSE_MICROS = 1000;
    /** The backoff limit under load, which keeps the timer cheap. */
    private static final long MAX_PAUSE_MICROS = 4000;

    private static final TimeDuration QUIET = TimeDuration.valueOf(PAUSE_MICROS, TimeUnit.MICROSECONDS);

    private final Supplier<FollowerTracker> followers;
    private final ScheduledExecutorService scheduler;
    /** The highest commit index that followers may receive. */
    private final LongSupplier stable;

    /** The number of forwarded entries in flight, by sender. */
    private final Map<String, Integer> senders = new ConcurrentHashMap<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long pauseMicros = PAUSE_MICROS;

    public CommitNotifier(
            Supplier<FollowerTracker> followers, ScheduledExecutorService scheduler, LongSupplier stable) {
        this.followers = followers;
        this.scheduler = scheduler;
        this.stable = stable;
    }

    /** Schedules a notification of the followers whose commit index is behind. */
    public void schedule() {
        if (!followers.get().isEmpty() && scheduled.compareAndSet(false, true)) {
            try {
                var _ = scheduler.schedule(this::notifyBehind, pauseMicros, TimeUnit.MICROSECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    /** Handles a follower's reply. It may still be behind, since it commits no entry that it has yet to write. */
    public void onReply(LogAppender appender) {
        if (!scheduled.get() && isBehind(appender, LinkAppender::commitInFlight)) {
            schedule();
        }
    }

    private void notifyBehind() {
        scheduled.set(false);
        List<LogAppender> behind = followers
                .get()
                .alive()
                .filter(appender -> isBehind(appender, LinkAppender::commitInFlight))
                .toList();
        boolean notified = false;
        for (LogAppender appender : behind) {
            notified |= triggerHeartbeatIfIdle(appender);
        }
        pauseMicros = notified ? PAUSE_MICROS : Math.min(2 * pauseMicros, MAX_PAUSE_MICROS);
        if (!behind.isEmpty()) {
            schedule();
        }
    }

    /** Triggers a heartbeat. Returns false if the appender is busy: its next request will carry the commit index. */
    private static boolean triggerHeartbeatIfIdle(LogAppender appender) {
        boolean quiet = !appender.hasAppendEntries()
                && appender.getFollower().getLastRpcSendTime().elapsedTime().compareTo(QUIET) >= 0;
        if (quiet) {
            appender.triggerHeartbeat();
        }
        return quiet;
    }

    /**
     * Appends a forwarded entry, and marks its sender as waiting meanwhile: a follower needs the entry in its own log.
     */
    public CompletableFuture<AppendResult> appendFor(String sender, Supplier<CompletableFuture<AppendResult>> append) {
        senders.merge(sender, 1, Integer::sum);
        CompletableFuture<AppendResult> appended;
        try {
            appended = append.get();
        } catch (RuntimeException e) {
            appended = CompletableFuture.failedFuture(e);
        }
        return appended.whenComplete(
                (logged, failure) -> senders.computeIfPresent(sender, (same, count) -> count == 1 ? null : count - 1));
    }

    /** Returns whether this follower is waiting for an entry that it forwarded. */
    public boolean isWaiting(String followerId) {
        return senders.containsKey(followerId);
    }

    /** Returns whether the follower's match index has reached this index. */
    public boolean hasReplicated(String followerId, long index) {
        return followers.get().matching(followerId) >= index;
    }

    /** Immediately sends a waiting follower its pending entries and the commit index. */
    public void notifyNow(String followerId) {
        followers
                .get()
                .running()
                .filter(appender -> RaftPeers.memberId(appender.getFollowerId()).equals(followerId))
                .forEach(appender -> {
                    if (appender instanceof LinkAppender link) {
                        link.sendNow();
                    }
                    if (isBehind(appender, LinkAppender::commitInHeartbeat)) {
                        appender.triggerHeartbeat();
                    }
                });
    }

    /** @param inFlight returns the commit index that need not be sent again */
    private boolean isBehind(LogAppender appender, ToLongFunction<LinkAppender> inFlight) {
        long sent = appender instanceof LinkAppender link ? inFlight.applyAsLong(link) : RaftLog.INVALID_LOG_INDEX;
        return Math.max(sent, appender.getFollower().getCommitIndex())
                < Math.min(appender.getRaftLog().getLastCommittedIndex(), stable.getAsLong());
    }
}
