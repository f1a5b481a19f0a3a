package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Answers;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What this member has of the log: the state machine and the Raft server that feeds it, and those that take their place when
 * the log could not be written, or Ratis gave the server up.
 *
 * <p>A new pair begins with what the disk has. What readers here have seen before is not taken back ({@link #hasSeen}), and
 * nobody is told twice ({@link Listener#changed}).
 */
public final class Replica {
    private static final Logger LOG = Log.of(Replica.class);
    private static final long LOOK_MILLIS = 10;
    private static final long END_TIMEOUT_SECONDS = 30;

    /** How a Raft server is started here; called on one thread at a time, which may be blocked. */
    public interface Starter {
        /**
         * Starts a server that feeds this state machine.
         *
         * @throws StartException if it cannot; the message says why and what to do
         */
        RatisMember start(RatisStateMachine machine);

        /** Mends what kept a server from starting; false if there is nothing that can be mended. */
        boolean mend();

        /**
         * The next start writes the configuration of a recovery after the one at this index.
         *
         * @throws StartException if that cannot be recorded
         */
        void recovering(long configurationIndex);
    }

    /** Hears what the log brings, but for what a server says that has ended; called on threads that must not be blocked. */
    public interface Listener {
        /** These were not told before; entries that are applied again after a start bring none. */
        void changed(List<Change> changes);

        /** There were changes that were not told. */
        void missed();

        /** After {@link #changed}; also of entries that are applied again. */
        void applied(Applied applied, CacheState state, long index);

        /** The log went on up to there, be it by an entry of Raft's own. */
        void advanced(long index);

        void leading(CacheState state);

        void notLeading();

        /** Another member leads, or none. */
        void leaderChanged();

        /** The server has ended, and with it what was known of its followers. */
        void ended();

        /** The leader's log conflicts with entries that were applied here. */
        default void diverged(String why) {}

        /** An {@link Error} has stopped this replica for good; called on the thread that met it. */
        default void fatal(Error error) {}

        /** No more can be written here, and nobody mends it. */
        void failed(StoreUnavailableException why);
    }

    private final MemberSettings settings;
    private final MemoryBudget memory;
    private final Path directory;
    private final LeaderClock clock;
    private final RatisStateMachine.LogWatch watch;
    private final Executor snapshotWriter;
    private final Starter starter;
    private final Listener listener;
    private final CompletableFuture<Void> led = new CompletableFuture<>();
    private final AtomicBoolean restarting = new AtomicBoolean();
    private final LoadBackoff backoff = new LoadBackoff();

    private volatile CompletableFuture<?> starting = CompletableFuture.completedFuture(null);
    private volatile RatisStateMachine stateMachine;
    private volatile @Nullable RatisMember member;
    private volatile boolean leading;
    private volatile boolean closed;
    private volatile boolean hasDiverged;
    /** The configuration that the next start writes; null unless a recovery is pending. */
    private volatile @Nullable Membership recovery;

    /** Index of the configuration that the pending recovery replaces. */
    private volatile long recoveryAfter;

    /** A recovery that cannot start must not happen much later, when the lost members may be back. */
    private volatile long recoveryDeadline;
    /** Whether this member is none any more. */
    private volatile boolean retired;
    /** Why nothing can be read now, null while all is well. */
    private volatile @Nullable StoreException unreadable;
    /** Why the log of this member cannot be written, null while it can. */
    private volatile @Nullable String problem;

    /** What readers here may have seen of the log before the member was last started again. */
    private volatile long seenIndex = -1;

    private volatile int levelBeforeRestart = FeatureLevel.INITIAL;

    /** What listeners have heard of it. */
    private volatile long heardIndex = -1;

    /** Hears what the log brings to {@link #stateMachine}. Set by the thread that starts. */
    private volatile Events events;

    /** Why the last attempt to start again failed, null if it did not. Guarded by the thread that starts. */
    private volatile @Nullable String saidFailure;

    public Replica(
            MemberSettings settings,
            MemoryBudget memory,
            Path directory,
            LeaderClock clock,
            RatisStateMachine.LogWatch watch,
            Executor snapshotWriter,
            Starter starter,
            Listener listener) {
        this.settings = settings;
        this.memory = memory;
        this.directory = directory;
        this.clock = clock;
        this.watch = watch;
        this.snapshotWriter = snapshotWriter;
        this.starter = starter;
        this.listener = listener;
        events = new Events();
        stateMachine = stateMachine(events);
    }

    private RatisStateMachine stateMachine(Events events) {
        return new RatisStateMachine(settings, memory, clock, watch, events, snapshotWriter, this::snapshotTaken);
    }

    private RatisStateMachine newStateMachine() {
        stateMachine.release(); // the heap may not hold two states
        events = new Events();
        return stateMachine(events);
    }

    private void snapshotTaken() {
        RatisMember started = member;
        if (started != null) {
            started.snapshotTaken();
        }
    }

    // What runs now

    public RatisStateMachine stateMachine() {
        return stateMachine;
    }

    public CacheState state() {
        return stateMachine.state();
    }

    /** The highest feature level that was applied here; a restarted server may still be replaying the log below it. */
    public int level() {
        return Math.max(levelBeforeRestart, state().level());
    }

    /** As {@link io.concordcache.raft.store.CacheStore#loadStamp}. */
    public long loadStamp() {
        return level() < FeatureLevel.GUARDED_LOADS ? Stamp.ZERO : Math.max(1, state().lastStamp());
    }

    /** @throws StoreUnavailableException if no Raft server runs now */
    public RatisMember member() {
        RatisMember started = member;
        if (started == null) {
            throw new StoreUnavailableException("this member is starting, or cannot serve: " + problem);
        }
        return started;
    }

    /** As {@link #member}, null if none runs. */
    public @Nullable RatisMember memberOrNull() {
        return member;
    }

    /** The members of the newest configuration in its log; none while no Raft server runs. */
    public List<Member> members() {
        RatisMember started = member;
        return started == null ? List.of() : started.members();
    }

    /** Who of them votes; nobody while no Raft server runs. */
    public Membership membership() {
        RatisMember started = member;
        return started == null ? Membership.NONE : started.membership();
    }

    /** Whether this member leads, and has applied all that came before. */
    public boolean isLeading() {
        return leading;
    }

    /** Whether there is no other member, so that nobody else can lead. */
    public boolean leadsAlone() {
        RatisMember started = member;
        return leading && started != null && started.leadsAlone();
    }

    /** Why the log of this member cannot be written, null while it can. */
    public @Nullable String problem() {
        return problem;
    }

    /** Why nothing can be read now, null while all is well. */
    public @Nullable StoreException unreadable() {
        return unreadable;
    }

    /** Whether this replica is unreadable because it conflicts with the leader's log; a new incarnation replaces it. */
    public boolean hasDiverged() {
        return hasDiverged;
    }

    public void checkReadable() {
        StoreException why = unreadable;
        if (why != null) {
            throw Answers.rethrown(why);
        }
    }

    /** No reader here has seen anything that the log says after this, and listeners hear of all that it says. */
    public long newestIndex() {
        return Math.max(seenIndex, stateMachine.newestIndex());
    }

    /** What readers here may have seen before; a state machine that has not applied it goes back. */
    public long seenIndex() {
        return seenIndex;
    }

    public boolean hasSeen(RatisStateMachine from) {
        return from.applied().get() >= seenIndex;
    }

    // Start and end

    /**
     * Starts the Raft server; blocks.
     *
     * @throws StartException if it cannot; the message says why and what to do
     */
    public void start() {
        inDaemon("concord-start", this::startServer);
    }

    /** Waits until this member leads, which stands alone. */
    public void awaitLead() {
        await(led);
    }

    /** Ratis' threads inherit from the one that starts it that they do not keep the JVM alive. */
    private void inDaemon(String name, Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        starting = done;
        Threads.daemon(name)
                .newThread(() -> {
                    try {
                        task.run();
                        done.complete(null);
                    } catch (RuntimeException | Error e) {
                        done.completeExceptionally(e);
                    }
                })
                .start();
        await(done);
    }

    /** Waits a second at most. */
    private static boolean isDone(CompletableFuture<?> phase) throws ExecutionException, InterruptedException {
        try {
            phase.get(1, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private void await(CompletableFuture<?> phase) {
        StartDeadline deadline = StartDeadline.of(directory);
        try {
            while (!isDone(phase)) {
                if (deadline.hasPassed(true)) {
                    throw new StartException(
                            "the store in " + directory + " did not serve within " + deadline.seconds() + " s");
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw cause instanceof StartException start
                    ? start
                    : new StartException("the store in " + directory + " cannot serve: " + cause, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while the store started", e);
        }
    }

    /** Returns whether the server has started with the configuration of a recovery. */
    private boolean startServer() {
        boolean recovers = prepareRecovery();
        RatisMember started;
        try {
            started = starter.start(stateMachine);
        } catch (StartException e) {
            if (!starter.mend()) {
                throw e;
            }
            stateMachine = newStateMachine();
            recovers = prepareRecovery(); // the repair may have outlasted the deadline
            started = starter.start(stateMachine);
        }
        member = started;
        return recovers;
    }

    /** Gives the state machine the pending recovery, unless that has expired. Returns whether there is one. */
    private boolean prepareRecovery() {
        if (recovery != null && System.nanoTime() - recoveryDeadline > 0) {
            LOG.warn("The recovery of the member in {} could not start in time and was abandoned", directory);
            recovery = null;
        }
        Membership pending = recovery;
        if (pending != null) {
            starter.recovering(recoveryAfter);
        }
        stateMachine.recover(pending);
        return pending != null;
    }

    /** Starts the server again when its log could not be written, or Ratis gave it up, and there is reason to hope. */
    public void supervise() {
        if (isToStartAgain() && restarting.compareAndSet(false, true)) {
            Threads.daemon("concord-restart").newThread(this::restart).start();
        }
    }

    /** Restarts the Raft server, which gives it new threads. Does not wait. */
    public void restartBecause(String why) {
        problem = why;
        supervise();
    }

    /**
     * As {@link #supervise}, for one that waits until the server serves; blocks while it is started.
     */
    public void superviseStart() {
        if (isToStartAgain()) {
            inDaemon("concord-restart", this::restart);
        }
    }

    /** This incarnation serves no more, and nothing is started again. Waits for a restart that is in progress. */
    public void retire(StoreUnavailableException why) {
        while (!closed && !restarting.compareAndSet(false, true)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
        if (closed) {
            return;
        }
        RatisMember ended = member;
        try {
            retired = true;
            problem = why.getMessage();
            unreadable = why;
            leading = false;
            member = null;
            stateMachine.fallSilent();
            listener.ended();
            listener.failed(why);
            if (ended != null) {
                ended.close();
            }
            stateMachine.end();
            stateMachine.release();
        } finally {
            restarting.set(false);
        }
    }

    /** Has the supervisor restart the server with this configuration. Does not wait. */
    public void recover(Membership membership) {
        recoveryDeadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_TIMEOUT_SECONDS);
        recoveryAfter = member().position().configurationIndex();
        recovery = membership;
        problem = "a recovery is in progress";
    }

    private boolean isToStartAgain() {
        if (retired || backoff.isWaiting(System.nanoTime())) {
            return false;
        }
        RatisMember started = member;
        if (started != null && started.votesByOldConfiguration()) {
            problem = "it votes by an old configuration";
        }
        return problem != null || recovery != null || (started != null && !started.isRunning() && unreadable == null);
    }

    private void restart() {
        String why = problem == null ? "the Raft server of this member ended" : problem;
        RatisMember ended = member;
        try {
            if (ended != null) {
                problem = why;
                member = null;
                unreadable = new StoreUnavailableException("this member cannot serve: " + why);
                leading = false;
            }
            stateMachine.fallSilent();
            heardIndex = newestIndex();
            if (ended != null) {
                ended.close();
            }
            stateMachine.end();
            seenIndex = newestIndex();
            levelBeforeRestart = level();
            listener.ended();
            if (closed || !StartupChecks.hasRoom(directory)) {
                return;
            }
            if (!stateMachine.hasServerEnded()) { // or it would write to files that the next has looked at
                throw new IOException("the Raft server before has not ended yet");
            }
            if (saidFailure == null) {
                LOG.warn("starting the member in {} again: {}", directory, why);
            }
            stateMachine = newStateMachine();
            if (startServer()) {
                recovery = null;
            }
            backoff.succeeded();
            events.serve();
            saidFailure = null;
            listener.missed();
        } catch (IOException | RuntimeException e) {
            String failure = String.valueOf(e.getMessage());
            if (backoff.failed(e, System.nanoTime())) {
                problem = failure;
                unreadable = new StoreUnavailableException("this member cannot serve: " + failure, e);
            }
            if (!failure.equals(saidFailure)) { // tried again twice a second
                LOG.warn("the member in {} cannot be started yet: {}", directory, failure);
                saidFailure = failure;
            }
        } finally {
            restarting.set(false);
            RatisMember now = member;
            if (closed && now != null) {
                now.close();
            }
        }
    }

    /** Nothing can be read from now on, and nothing is started again. */
    public void close() {
        closed = true;
        if (!retired) { // else that is why
            unreadable = closedException();
        }
    }

    /** The server to end, null for none. Waits for one that is being started: whoever waited for that may have been interrupted. */
    public @Nullable RatisMember awaitStart() {
        try {
            var unused = starting.handle((done, failure) -> done).get(END_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the server in {} is still starting", directory);
        }
        return member;
    }

    /** Waits until a server that was closed writes to its files no more; not for a disk that never answers. */
    public void awaitEnd() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_TIMEOUT_SECONDS);
        while (!stateMachine.hasServerEnded()) {
            if (System.nanoTime() - deadline > 0) {
                LOG.warn(
                        "The log in {} is still written to: open no store there before this process has ended",
                        directory);
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
    }

    private static StoreException closedException() {
        return new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
    }

    /** What the log brings while one Raft server runs. */
    private final class Events implements RatisStateMachine.Listener {
        /** Why the server is to be started again. */
        private volatile @Nullable String whyAgain;

        private volatile @Nullable StoreException applyFailure;

        /** The server serves from now on, unless something failed while it started. */
        void serve() {
            problem = null;
            unreadable = null;
            // Who fails or closes meanwhile has noted it before.
            if (whyAgain != null) {
                problem = whyAgain;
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
            if (index > heardIndex) { // else it is applied again
                listener.changed(applied.changes());
            }
            listener.applied(applied, state, index);
        }

        @Override
        public void advanced() {
            listener.advanced(stateMachine.applied().get());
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
            whyAgain = why;
            problem = why;
            StoreUnavailableException failure =
                    new StoreUnavailableException("this member cannot serve: " + why, cause);
            applyFailure = failure;
            unreadable = failure;
        }

        @Override
        public void diverged(String why) {
            hasDiverged = true;
            // At once: the member is retired later, on another thread.
            StoreUnavailableException failure = new StoreUnavailableException("this member cannot serve: " + why);
            applyFailure = failure;
            unreadable = failure;
            listener.diverged(why);
        }

        @Override
        public void logFailed(Throwable cause) {
            if (closed) {
                return; // with the log of one that keeps nothing, its thread ends in the middle of what it does
            }
            Throwable root = cause;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            String what = "the log in " + directory + " cannot be written (" + root.getMessage() + ")";
            if (settings.cluster() != null) {
                if (whyAgain == null) { // each entry that was to be written says so
                    LOG.error("{}; this member steps down and starts again when it can be", what, cause);
                }
                whyAgain = what;
                problem = what;
                return;
            }
            LOG.error("{}; this member takes no more writes", what, cause);
            listener.failed(new StoreUnavailableException(
                    "not applied: " + what + "; make space or mend the disk, then start the member again", cause));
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
                // Whoever took the memory may have given it back, and the others have what is missed meanwhile.
                whyAgain = what + " (" + cause.getMessage() + "; if it happens again, give the JVM more memory)";
                problem = whyAgain;
                return;
            }
            led.completeExceptionally(failure);
            listener.failed(failure);
        }
    }
}
