package io.concordcache.raft.member.read;

import io.concordcache.raft.ratis.MemberPosition;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Makes a linearizable read wait until this replica has applied every write that was acknowledged before the read
 * began.
 *
 * <p>This is a quorum read (Charapko, Ailijiang, Demirbas: "Linearizable Quorum Reads in Paxos", HotStorage 2019) over
 * Raft's log. A write is acknowledged once a majority has logged it, and committed entries are never truncated, so any
 * majority queried later includes a member that has it. The highest last index in that majority is therefore at least
 * the index of every such write. Neither a leader nor a clock is involved: a partitioned member gets no majority and so
 * serves no read. If the entry at the highest index is truncated later, the query is retried.
 *
 * <p>The majority is that of the newest configuration in any response: if a peer knows a newer one, this member waits
 * until it has it too. Each configuration is committed by majorities of itself and of its predecessor (Raft
 * dissertation, 4.3), so a majority of an old one always reveals that there is a newer.
 *
 * <p>One round runs at a time; callers that arrive during a round are served by the next.
 */
public final class ReadBarrier implements AutoCloseable {
    /** A round that gets no majority within this time is retried. */
    private static final long ROUND_MILLIS = 250;

    private static final long PAUSE_MILLIS = 10;

    /** The barrier's view of the Raft group. */
    interface Group {
        String self();

        /** Returns null if this member cannot serve reads now. */
        @Nullable
        Voters voters();

        MemberPosition localPosition();

        CompletableFuture<MemberPosition> ask(Member member);

        /** Completes when this replica has applied the entry. */
        CompletableFuture<?> applied(long index);
    }

    private final Group group;
    private final ScheduledExecutorService scheduler;
    private final long roundMillis;
    /** The number of waiting callers; without any, a round is not retried. */
    private final AtomicLong waiters = new AtomicLong();
    /** The number of successful rounds. */
    private final AtomicLong rounds = new AtomicLong();

    private @Nullable CompletableFuture<Void> running;
    private @Nullable CompletableFuture<Void> next;
    private boolean closed;

    public ReadBarrier(Group group, ScheduledExecutorService scheduler) {
        this(group, scheduler, ROUND_MILLIS);
    }

    ReadBarrier(Group group, ScheduledExecutorService scheduler, long roundMillis) {
        this.group = group;
        this.scheduler = scheduler;
        this.roundMillis = roundMillis;
    }

    /**
     * Returns a future that completes when a read may be served locally. A caller gives up by completing or cancelling
     * it.
     */
    public CompletableFuture<Void> await() {
        CompletableFuture<Void> mine;
        boolean first;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IllegalStateException("closed"));
            }
            first = running == null;
            if (first) {
                running = new CompletableFuture<>();
                mine = running;
            } else {
                if (next == null) {
                    next = new CompletableFuture<>();
                }
                mine = next;
            }
        }
        waiters.incrementAndGet();
        CompletableFuture<Void> answer = mine.copy();
        var _ = answer.whenComplete((done, failure) -> waiters.decrementAndGet());
        if (first) {
            new Round(mine).start();
        }
        return answer;
    }

    public long rounds() {
        return rounds.get();
    }

    /** Returns the number of waiting callers. */
    public long waiting() {
        return Math.max(0, waiters.get());
    }

    private void finished() {
        CompletableFuture<Void> following;
        synchronized (this) {
            running = next;
            next = null;
            following = running;
        }
        if (following != null) {
            new Round(following).start();
        }
    }

    /** Retries until a majority has responded and this replica has caught up with it. */
    private final class Round {
        private final CompletableFuture<Void> done;

        Round(CompletableFuture<Void> done) {
            this.done = done;
        }

        void start() {
            Attempt attempt = new Attempt(this);
            try {
                attempt.start();
            } catch (RuntimeException e) {
                retry(attempt);
            }
        }

        void succeeded() {
            if (done.complete(null)) {
                rounds.incrementAndGet();
                finished();
            }
        }

        /** Retries after a pause, if any caller is still waiting. */
        void retry(Attempt attempt) {
            if (!attempt.end() || done.isDone()) {
                return;
            }
            if (waiters.get() <= 0) {
                if (done.cancel(false)) {
                    finished();
                }
                return;
            }
            schedule(this::start, PAUSE_MILLIS);
        }
    }

    private void schedule(Runnable task, long millis) {
        try {
            var _ = scheduler.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.RejectedExecutionException e) {
            close();
        }
    }

    private final class Attempt {
        private final Round round;
        private final Set<String> answered = new HashSet<>();
        private @Nullable Voters voters;
        private long highest;
        private boolean decided;
        private boolean ended;

        Attempt(Round round) {
            this.round = round;
        }

        /** Returns false if the attempt had already ended. */
        synchronized boolean end() {
            boolean was = ended;
            ended = true;
            return !was;
        }

        void start() {
            Voters of = group.voters();
            if (of == null) {
                round.retry(this);
                return;
            }
            voters = of;
            onPosition(group.self(), group.localPosition());
            if (isEnded()) {
                return;
            }
            int open = 0;
            for (Member other : of.others()) {
                open++;
                var _ = group.ask(other).whenComplete((position, failure) -> {
                    if (failure == null) {
                        onPosition(other.id(), position);
                    }
                });
            }
            if (open > 0 || !isEnded()) {
                schedule(() -> round.retry(this), roundMillis);
            }
        }

        private synchronized boolean isEnded() {
            return ended || decided;
        }

        private void onPosition(String id, MemberPosition position) {
            synchronized (this) {
                Voters of = voters;
                if (ended || decided || of == null) {
                    return;
                }
                if (position.configurationIndex() > of.configurationIndex()) {
                    schedule(() -> round.retry(this), PAUSE_MILLIS);
                    return;
                }
                answered.add(id);
                highest = Math.max(highest, position.lastIndex());
                if (!of.isMajority(answered)) {
                    return;
                }
                decided = true;
            }
            var _ = group.applied(highest).whenComplete((done, failure) -> {
                if (failure == null) { // also after a retry, whose index may be higher again
                    var _ = end();
                    round.succeeded();
                }
            });
        }
    }

    /** Cancels all waits. */
    @Override
    public void close() {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        synchronized (this) {
            closed = true;
            if (running != null) {
                ends.add(running);
            }
            if (next != null) {
                ends.add(next);
            }
        }
        ends.forEach(end -> end.cancel(false));
    }
}
