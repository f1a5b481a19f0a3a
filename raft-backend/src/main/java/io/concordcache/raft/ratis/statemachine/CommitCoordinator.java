package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.lease.ReadLeases;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Advances the commit index and the stable index on replication events, triggers the applier, and acknowledges writes. An entry is
 * stable once no lease holder can read an older value; see {@link ReadLeases}. Thread-safe.
 */
public final class CommitCoordinator {
    private final ReadLeases leases;
    private final boolean alone;
    private final LongConsumer onStable;
    private final AppliedIndex stable = new AppliedIndex();

    /** Null before the server starts. */
    private volatile @Nullable ServerComponents server;

    private volatile boolean handsOver;

    /** @param onStable receives the stable index before the writes up to it are acknowledged */
    CommitCoordinator(ReadLeases leases, boolean alone, LongConsumer onStable) {
        this.onStable = onStable;
        this.leases = leases;
        this.alone = alone;
    }

    void start(ServerComponents started) {
        server = started;
    }

    /** Fails all waits for the stable index. */
    void end(IllegalStateException why) {
        stable.fail(why);
    }

    private ServerComponents server() {
        return Objects.requireNonNull(server, "the server has not started");
    }

    /** On the leader: commits and applies what a quorum now has. Returns false if Ratis must be notified too. */
    public boolean commitReplicated() {
        ServerComponents now = server();
        boolean done = now.advancer().commit();
        now.applier().advance();
        return done && !handsOver;
    }

    /** Sets whether a leadership transfer is in progress, during which Ratis must see every acknowledgement. */
    public void setTransferringLeadership(boolean now) {
        handsOver = now;
    }

    /** On the leader: called after an append. Commits the entry if there is no other voter. */
    public void appended() {
        ServerComponents now = server();
        if (now.advancer().isOnlyVoter() && !commitReplicated()) {
            now.internals().updateCommitIndex();
        }
    }

    /** Called after an fsync of the local log, which may complete a quorum. */
    void synced() {
        if (!commitReplicated()) {
            server().internals().updateCommitIndex();
        }
    }

    /** On a follower: applies the entries that the leader has reported committed. */
    public void applyCommitted() {
        server().applier().advance();
    }

    /** On a follower: the leader has reported all entries up to this index committed and stable. */
    public void onLeaderCommit(long index) {
        if (index > leases.stable()) {
            leases.advanceStable(index);
            stableReached();
        }
    }

    /**
     * On a follower: the leader has reported this entry committed and stable. If the log has it, it also has all the earlier
     * ones. Otherwise nothing happens, and a later request of the leader commits it.
     */
    public void onLeaderCommit(long term, long index) {
        ServerComponents now = server;
        if (now == null) {
            return; // the server is restarting
        }
        if (now.log().commitReported(term, index)) {
            now.internals().wakeUpdater();
        }
        if (now.log().getLastCommittedIndex() >= index) {
            onLeaderCommit(index);
            now.applier().advance();
        }
    }

    /** Wakes the waiters after the stable index has advanced. */
    public void stableReached() {
        synchronized (stable) {
            long index = leases.stable();
            onStable.accept(index);
            stable.advanceTo(index);
        }
    }

    CompletableFuture<?> awaitStable(long index) {
        return alone ? CompletableFuture.completedFuture(null) : stable.await(index);
    }

    /** Completes a write once it is stable, so that no reader can still see the previous value. */
    void acknowledge(CompletableFuture<AppendResult> caller, AppendResult logged) {
        var _ = awaitStable(logged.index()).whenComplete((reached, failure) -> {
            if (failure == null) {
                caller.complete(logged);
            } else {
                caller.completeExceptionally(failure);
            }
        });
    }
}
