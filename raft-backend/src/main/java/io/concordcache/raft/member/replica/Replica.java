package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.statemachine.LogObserver;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.StateMachineListener;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's current state machine and the Raft server that feeds it. The {@code ReplicaSupervisor} replaces both when the log
 * cannot be written or Ratis stops the server.
 *
 * <p>A new pair starts from the state on disk. Reads do not go back behind what was read before ({@link #isCaughtUpWithReads}), and
 * no change is reported twice ({@link Listener#changed}).
 */
public final class Replica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** Receives the events of the current Raft server, but none from a stopped one. Must not block. */
    public interface Listener {
        /** Reports new changes. Not called for entries that are replayed after a restart. */
        void changed(List<Change> changes);

        /** Reports that some changes may not have been reported. */
        void missed();

        /** Called after {@link #changed}, and also for replayed entries. */
        void applied(Applied applied, CacheState state, long index);

        /** As {@link StateMachineListener#raftEntry}. */
        default void raftEntry(CacheState state, long index) {}

        /** As {@link StateMachineListener#installing}. */
        default void installing() {}

        /** As {@link StateMachineListener#loaded}; the only method that may block. */
        default void loaded(CacheState state, long index) {}

        /** The applied index has advanced, possibly by one of Raft's own entries. */
        void advanced(long index);

        /** As {@link StateMachineListener#stable}. */
        default void stable(long index) {}

        void leading(CacheState state);

        void notLeading();

        /** The leader has changed, or there is none. */
        void leaderChanged();

        /** The server has stopped, and its follower state is gone. */
        void serverStopped();

        /** The leader's log conflicts with entries that were applied here. */
        default void diverged(String why) {}

        /** An {@link Error} has stopped this replica permanently; called on the thread that caught it. */
        default void fatal(Error error) {}

        /** Writes have failed permanently on this member. */
        void failed(StoreUnavailableException why);
    }

    private final MemberSettings settings;
    private final MemoryBudget memory;
    private final Path directory;
    private final LeaderClock clock;
    private final LogObserver watch;
    private final Executor snapshotWriter;
    private final Listener listener;
    private final CompletableFuture<Void> led = new CompletableFuture<>();
    private final SnapshotLoadBackoff backoff = new SnapshotLoadBackoff();

    private volatile RatisStateMachine stateMachine;
    private volatile @Nullable RatisMember member;
    private volatile boolean leading;
    private volatile boolean closed;
    private volatile boolean hasDiverged;
    /** Whether this incarnation has ended. */
    private volatile boolean retired;
    /** Why reads fail now; null if they do not. */
    private volatile @Nullable StoreException unreadable;
    /** Why the Raft server needs a restart, such as a log that cannot be written; null if it does not. */
    private volatile @Nullable String problem;

    /** The highest index that readers may have seen before the last restart. */
    private volatile long seenIndex = -1;

    private volatile int levelBeforeRestart = FeatureLevel.INITIAL;

    /** The highest index reported to the listener before the last restart. */
    private volatile long reportedIndex = -1;

    /** Receives the events of {@link #stateMachine}. Set by the starting thread. */
    private volatile Events events;

    public Replica(
            MemberSettings settings,
            MemoryBudget memory,
            Path directory,
            LeaderClock clock,
            LogObserver watch,
            Executor snapshotWriter,
            Listener listener) {
        this.settings = settings;
        this.memory = memory;
        this.directory = directory;
        this.clock = clock;
        this.watch = watch;
        this.snapshotWriter = snapshotWriter;
        this.listener = listener;
        events = new Events();
        stateMachine = stateMachine(events);
    }

    private RatisStateMachine stateMachine(Events events) {
        return new RatisStateMachine(settings, memory, clock, watch, events, snapshotWriter, this::snapshotTaken);
    }

    private void snapshotTaken() {
        RatisMember started = member;
        if (started != null) {
            started.snapshotTaken();
        }
    }

    // Current state

    public RatisStateMachine stateMachine() {
        return stateMachine;
    }

    public CacheState state() {
        return stateMachine.state();
    }

    /** Returns the highest feature level applied here; a restarted server may still be replaying the log below it. */
    public int level() {
        return Math.max(levelBeforeRestart, state().level());
    }

    /** Returns the load timestamp for responses. A client of the previous release takes 0 to mean that the level has no guarded loads. */
    public long loadStamp() {
        return level() < FeatureLevel.GUARDED_LOADS ? Stamp.ZERO : Math.max(1, state().lastStamp());
    }

    /**
     * Returns the running Raft server.
     *
     * @throws StoreUnavailableException if no Raft server is running
     */
    public RatisMember member() {
        RatisMember started = member;
        if (started == null) {
            throw new StoreUnavailableException("this member is starting, or cannot serve: " + problem);
        }
        return started;
    }

    /** As {@link #member}, but returns null if no Raft server is running. */
    public @Nullable RatisMember memberOrNull() {
        return member;
    }

    /** Returns the members of the newest configuration in the log; empty while no Raft server is running. */
    public List<Member> members() {
        RatisMember started = member;
        return started == null ? List.of() : started.members();
    }

    /** Returns the voters and learners; none while no Raft server is running. */
    public Membership membership() {
        RatisMember started = member;
        return started == null ? Membership.NONE : started.membership();
    }

    /** Returns whether this member is the leader and has applied all entries of earlier terms. */
    public boolean isLeading() {
        return leading;
    }

    /** Returns whether this is a shard whose log may have been rolled back, and does not show that yet. */
    public boolean mayBeRolledBack() {
        return !stateMachine.continuity().isKnown()
                && settings.cluster() != null
                && state().shards().registry().isEnrolled();
    }

    /** Returns whether this member is the leader and the only member. */
    public boolean isSoleMemberAndLeader() {
        RatisMember started = member;
        return leading && started != null && started.leadsAlone();
    }

    /** Returns why the Raft server needs a restart, such as a log that cannot be written; null if it does not. */
    public @Nullable String problem() {
        return problem;
    }

    /** Returns why reads fail now, or null if they do not. */
    public @Nullable StoreException unreadable() {
        return unreadable;
    }

    /**
     * Returns whether this replica is unreadable because it conflicts with the leader's log; a new incarnation replaces
     * it.
     */
    public boolean hasDiverged() {
        return hasDiverged;
    }

    public void checkReadable() {
        StoreException why = unreadable;
        if (why != null) {
            throw Answers.rethrown(why);
        }
    }

    /** Returns an index beyond which no reader here has seen anything; listeners will receive all changes after it. */
    public long newestIndex() {
        return Math.max(seenIndex, stateMachine.newestIndex());
    }

    /**
     * Returns the highest index that readers may have seen before the last restart. An older state would be a stale
     * read.
     */
    public long seenIndex() {
        return seenIndex;
    }

    public boolean isCaughtUpWithReads(RatisStateMachine from) {
        return from.applied().get() >= seenIndex;
    }

    // Transitions, driven by the supervisor

    Path directory() {
        return directory;
    }

    SnapshotLoadBackoff backoff() {
        return backoff;
    }

    /** Completes when this member first becomes the leader; fails if applying the log fails permanently before that. */
    CompletableFuture<Void> firstLeadership() {
        return led;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isRetired() {
        return retired;
    }

    /** Marks the Raft server as needing a restart. */
    void setProblem(String why) {
        problem = why;
    }

    /** Stops the Raft server, if one is running, and records what readers and the listener have seen of its log. */
    void stopServer(String why) {
        RatisMember ended = member;
        if (ended != null) {
            problem = why;
            member = null;
            unreadable = new StoreUnavailableException("this member cannot serve: " + why);
            leading = false;
        }
        stateMachine.detachListener();
        reportedIndex = newestIndex();
        if (ended != null) {
            ended.close();
        }
        stateMachine.end();
        seenIndex = newestIndex();
        levelBeforeRestart = level();
        listener.serverStopped();
    }

    /** Replaces the state machine with an empty one for the next server. */
    void resetStateMachine() {
        stateMachine.release(); // the heap may not hold two states
        events = new Events();
        stateMachine = stateMachine(events);
    }

    void serverStarted(RatisMember started) {
        member = started;
    }

    /** Serves again after a restart, unless something failed meanwhile. */
    void resume() {
        events.serve();
    }

    void reportMissedChanges() {
        listener.missed();
    }

    /** Records that a restart failed because the heap cannot hold the snapshot. */
    void loadFailed(String why, Exception cause) {
        problem = why;
        unreadable = new StoreUnavailableException("this member cannot serve: " + why, cause);
    }

    /** Stops the Raft server permanently and releases the state. */
    void retire(StoreUnavailableException why) {
        RatisMember ended = member;
        retired = true;
        problem = why.getMessage();
        unreadable = why;
        leading = false;
        member = null;
        stateMachine.detachListener();
        listener.serverStopped();
        listener.failed(why);
        if (ended != null) {
            ended.close();
        }
        stateMachine.end();
        stateMachine.release();
    }

    /** Fails all further reads. */
    void close() {
        closed = true;
        if (!retired) { // otherwise keep the reason for the retirement
            unreadable = closedException();
        }
    }

    private static StoreException closedException() {
        return new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
    }

    /** Handles the events of one Raft server. */
    private final class Events implements StateMachineListener {
        /** Why the server needs a restart. */
        private volatile @Nullable String restartReason;

        private volatile @Nullable StoreException applyFailure;

        /** Marks the replica as serving, unless something failed during the start. */
        void serve() {
            problem = null;
            unreadable = null;
            // A concurrent failure or close sets its own field first, so checking these afterwards loses none.
            if (restartReason != null) {
                problem = restartReason;
            }
            if (applyFailure != null) {
                unreadable = applyFailure;
            }
            if (closed) {
                unreadable = closedException();
            }
        }

        @Override
        public void applied(Applied applied, CacheState state, long index) {
            if (index > reportedIndex) { // otherwise it is being replayed
                listener.changed(applied.changes());
            }
            listener.applied(applied, state, index);
        }

        @Override
        public void raftEntry(CacheState state, long index) {
            listener.raftEntry(state, index);
        }

        @Override
        public void installing() {
            listener.installing();
        }

        @Override
        public void loaded(CacheState state, long index) {
            listener.loaded(state, index);
        }

        @Override
        public void advanced() {
            listener.advanced(stateMachine.applied().get());
        }

        @Override
        public void stable(long index) {
            listener.stable(index);
        }

        @Override
        public void leading() {
            leading = true;
            listener.leading(state());
            led.complete(null);
        }

        @Override
        public void notLeading() {
            leading = false;
            listener.notLeading();
        }

        @Override
        public void leaderChanged() {
            listener.leaderChanged();
        }

        @Override
        public void replaced(CacheState state) {
            LOG.info("the state was replaced by a snapshot of the leader");
            listener.missed();
        }

        @Override
        public void installFailed(Throwable cause) {
            String why = backoff.failed(cause, System.nanoTime())
                    ? String.valueOf(cause.getMessage())
                    : "the snapshot of the leader cannot be loaded (" + cause + ")";
            LOG.error("{}", why);
            restartReason = why;
            problem = why;
            StoreUnavailableException failure =
                    new StoreUnavailableException("this member cannot serve: " + why, cause);
            applyFailure = failure;
            unreadable = failure;
        }

        @Override
        public void diverged(String why) {
            hasDiverged = true;
            // Fail reads at once: the member is retired later, on another thread.
            StoreUnavailableException failure = new StoreUnavailableException("this member cannot serve: " + why);
            applyFailure = failure;
            unreadable = failure;
            listener.diverged(why);
        }

        @Override
        public void logFailed(Throwable cause) {
            if (closed) {
                return; // with durability memory, closing stops the log's thread in mid-write
            }
            Throwable root = cause;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            String what = "the log in " + directory + " cannot be written (" + root.getMessage() + ")";
            if (settings.cluster() != null) {
                if (restartReason == null) { // every pending entry reports the failure
                    LOG.error("{}; this member steps down, and restarts once the log is writable", what, cause);
                }
                restartReason = what;
                problem = what;
                return;
            }
            LOG.error("{}; this member accepts no more writes", what, cause);
            listener.failed(new StoreUnavailableException(
                    "not applied: " + what + "; free space or repair the disk, then restart the member", cause));
        }

        @Override
        public void applyFailed(String what, Throwable cause) {
            boolean restarts = cause instanceof OutOfMemoryError && settings.cluster() != null;
            if (!restarts && cause instanceof Error error) {
                listener.fatal(error);
            }
            StoreUnavailableException failure = new StoreUnavailableException(what, cause);
            applyFailure = failure;
            unreadable = failure;
            if (restarts) {
                // The memory may have been freed since, and the other members have the entries that this one misses.
                restartReason = what + " (" + cause.getMessage() + "; if it happens again, give the JVM more memory)";
                problem = restartReason;
                return;
            }
            led.completeExceptionally(failure);
            listener.failed(failure);
        }
    }
}
