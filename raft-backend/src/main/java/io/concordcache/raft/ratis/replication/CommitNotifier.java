package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.commit.Logged;
import io.concordcache.raft.ratis.link.MemberNames;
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
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.TimeDuration;

/**
 * Tells followers what is committed when no entry follows that would: Ratis itself waits for the next entry or heartbeat.
 * Under load entries follow, and nothing is sent.
 */
public final class CommitNotifier {
    private static final long PAUSE_MICROS = 1000;
    /** While entries follow each other, so that the timer itself costs little. */
    private static final long LONGEST_PAUSE_MICROS = 4000;

    private static final TimeDuration QUIET = TimeDuration.valueOf(PAUSE_MICROS, TimeUnit.MICROSECONDS);

    private final Supplier<FollowerTracker> followers;
    private final ScheduledExecutorService scheduler;
    /** What followers may be told. */
    private final LongSupplier stable;

    /** How many entries are under way of each that has sent any. */
    private final Map<String, Integer> senders = new ConcurrentHashMap<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long pauseMicros = PAUSE_MICROS;

    public CommitNotifier(
            Supplier<FollowerTracker> followers, ScheduledExecutorService scheduler, LongSupplier stable) {
        this.followers = followers;
        this.scheduler = scheduler;
        this.stable = stable;
    }

    /** There is something to tell: those who have not heard of it in a while are told. */
    public void due() {
        if (!followers.get().isEmpty() && scheduled.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(this::notifyBehind, pauseMicros, TimeUnit.MICROSECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    private void notifyBehind() {
        scheduled.set(false);
        List<LogAppender> behind =
                followers.get().alive().filter(this::isBehind).toList();
        boolean told = false;
        for (LogAppender appender : behind) {
            told |= tell(appender);
        }
        pauseMicros = told ? PAUSE_MICROS : Math.min(2 * pauseMicros, LONGEST_PAUSE_MICROS);
        if (!behind.isEmpty()) {
            due();
        }
    }

    /** False if it is busy: an entry that was just sent is answered soon, and the next will tell. */
    private static boolean tell(LogAppender appender) {
        boolean quiet = !appender.hasAppendEntries()
                && appender.getFollower().getLastRpcSendTime().elapsedTime().compareTo(QUIET) >= 0;
        if (quiet) {
            appender.triggerHeartbeat();
        }
        return quiet;
    }

    /** Appends an entry that another has sent. If that is a follower, it waits until it has the entry in its own log. */
    public CompletableFuture<Logged> appendFor(String sender, Supplier<CompletableFuture<Logged>> append) {
        senders.merge(sender, 1, Integer::sum);
        CompletableFuture<Logged> appended;
        try {
            appended = append.get();
        } catch (RuntimeException e) {
            appended = CompletableFuture.failedFuture(e);
        }
        return appended.whenComplete(
                (logged, failure) -> senders.computeIfPresent(sender, (same, count) -> count == 1 ? null : count - 1));
    }

    /** Whether this follower waits for an entry of its own. */
    public boolean isWaiting(String followerId) {
        return senders.containsKey(followerId);
    }

    /** Whether the log of a follower is known to have all up to there. */
    public boolean has(String followerId, long index) {
        return followers.get().matching(followerId) >= index;
    }

    /** Tells one follower at once, which waits for it. */
    public void now(String followerId) {
        followers
                .get()
                .running()
                .filter(appender ->
                        MemberNames.memberId(appender.getFollowerId()).equals(followerId))
                .forEach(appender -> {
                    if (appender instanceof LinkAppender link) {
                        link.sendNow();
                    }
                    if (isBehind(appender)) {
                        appender.triggerHeartbeat();
                    }
                });
    }

    private boolean isBehind(LogAppender appender) {
        return appender.getFollower().getCommitIndex()
                < Math.min(appender.getRaftLog().getLastCommittedIndex(), stable.getAsLong());
    }
}
