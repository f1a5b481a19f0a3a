package io.concordcache.raft.member.admin;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the target of a leadership transfer. It first waits for all candidates that lag, while this member still leads: the
 * quorum may need them, and their own calls would stall in the new term.
 */
final class SuccessorChooser {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** What is known about a candidate, best first. */
    enum State {
        READY,
        /** It rejects the question, as when it does not know this member yet. */
        UNKNOWN,
        LAGGING,
        /** It has not answered in time. */
        SILENT,
        STOPPED
    }

    private final Function<Member, CompletableFuture<State>> query;
    private final BooleanSupplier isLeader;
    private final LongSupplier nanoTime;

    /** @param query its results must complete normally, within a bounded time */
    SuccessorChooser(
            Function<Member, CompletableFuture<State>> query, BooleanSupplier isLeader, LongSupplier nanoTime) {
        this.query = query;
        this.isLeader = isLeader;
        this.nanoTime = nanoTime;
    }

    /** Returns the first of the best candidates, or null if none is running. Starts no further query after the timeout. */
    @Nullable
    Member choose(List<Member> candidates, Duration timeout) {
        long began = nanoTime.getAsLong();
        List<State> states = queryAll(candidates);
        while ((states.contains(State.LAGGING) || states.contains(State.SILENT))
                && nanoTime.getAsLong() - began < timeout.toNanos()
                && isLeader.getAsBoolean()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE_NANOS);
            states = queryAll(candidates);
        }
        return states.stream().allMatch(State.STOPPED::equals)
                ? null
                : candidates.get(states.indexOf(Collections.min(states)));
    }

    private List<State> queryAll(List<Member> candidates) {
        List<CompletableFuture<State>> asked = candidates.stream().map(query).toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }
}
