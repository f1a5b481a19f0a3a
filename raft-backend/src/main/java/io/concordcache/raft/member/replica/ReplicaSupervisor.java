package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the Raft server of a {@link Replica}, and restarts it after a failure or for a recovery. Once the member serves,
 * restarts and retirement exclude each other. Thread-safe.
 */
public final class ReplicaSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSupervisor.class);
    private static final long POLL_MILLIS = 10;
    private static final long RECOVERY_TIMEOUT_SECONDS = 30;

    /** Starts Raft servers. Called on one thread at a time; may block. */
    public interface Starter {
        /**
         * Starts a server that feeds this state machine.
         *
         * @throws StartException if the start fails; the message says why and what to do
         */
        RatisMember start(RatisStateMachine machine);

        /** Repairs the cause of a failed start; returns false if there is nothing to repair. */
        boolean repair();

        /**
         * Records that the next start writes a recovery configuration after the one at this index.
         *
         * @throws StartException if that cannot be recorded
         */
        void recovering(long configurationIndex);
    }

    private final Replica replica;
    private final Starter starter;
    private final Path directory;
    private final SnapshotLoadBackoff backoff;
    private final AtomicBoolean restarting = new AtomicBoolean();

    private volatile CompletableFuture<?> starting = CompletableFuture.completedFuture(null);

    /** The configuration that the next start writes; null unless a recovery is pending. */
    private volatile @Nullable Membership recovery;

    /** Index of the configuration that the pending recovery replaces. */
    private volatile long recoveryAfter;

    /** A recovery that cannot start must not happen much later, when the lost members may be back. */
    private volatile long recoveryDeadline;

    /** Why the last restart failed; null if it did not. Written only by the starting thread. */
    private volatile @Nullable String loggedFailure;

    public ReplicaSupervisor(Replica replica, Starter starter) {
        this.replica = replica;
        this.starter = starter;
        this.directory = replica.directory();
        this.backoff = replica.backoff();
    }

    public Replica replica() {
        return replica;
    }

    /**
     * Starts the Raft server; blocks.
     *
     * @throws StartException if the start fails; the message says why and what to do
     */
    public void start() {
        runOnDaemonThread("concord-start", this::startServer);
    }

    /** Waits until this member, a single node, is the leader. */
    public void awaitLeadership() {
        await(replica.firstLeadership());
    }

    /**
     * Runs the task on a daemon thread and waits for it. Ratis' threads inherit the daemon status of the thread that
     * starts them.
     */
    private void runOnDaemonThread(String name, Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        starting = done;
        StoreThreads.daemon(name)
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

    /** Waits up to a second. */
    private static boolean isDone(CompletableFuture<?> phase) throws ExecutionException, InterruptedException {
        try {
            phase.get(1, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private void await(CompletableFuture<?> phase) {
        StartDeadline deadline = StartDeadline.of(replica);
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
            throw new StartException("interrupted while the store was starting", e);
        }
    }

    /** Returns whether the server has started with the configuration of a recovery. */
    private boolean startServer() {
        boolean recovers = prepareRecovery();
        RatisMember started;
        try {
            started = starter.start(replica.stateMachine());
        } catch (StartException e) {
            if (!starter.repair()) {
                throw e;
            }
            replica.resetStateMachine();
            recovers = prepareRecovery(); // the repair may have outlasted the deadline
            started = starter.start(replica.stateMachine());
        }
        replica.serverStarted(started);
        return recovers;
    }

    /** Gives the state machine the pending recovery, unless that has expired. Returns whether there is one. */
    private boolean prepareRecovery() {
        if (recovery != null && System.nanoTime() - recoveryDeadline > 0) {
            LOG.warn(
                    "The recovery of the member in {} could not start within the timeout and was abandoned", directory);
            recovery = null;
        }
        Membership pending = recovery;
        if (pending != null) {
            starter.recovering(recoveryAfter);
        }
        replica.stateMachine().recover(pending);
        return pending != null;
    }

    /**
     * Restarts the server if its log could not be written or Ratis stopped it, unless a backoff applies. Does not wait.
     */
    public void supervise() {
        if (needsRestart() && restarting.compareAndSet(false, true)) {
            StoreThreads.daemon("concord-restart").newThread(this::restart).start();
        }
    }

    /** Restarts the Raft server, which gives it new threads. Does not wait. */
    public void restartBecause(String why) {
        replica.setProblem(why);
        supervise();
    }

    /**
     * As {@link #supervise}, for use during startup; blocks during the restart. A failed restart ends the startup, so this first
     * waits for the previous server, which may still be loading a snapshot.
     *
     * @throws StartException if that takes longer than the startup timeout
     */
    public void superviseStart() {
        if (needsRestart()) {
            runOnDaemonThread("concord-restart", () -> {
                replica.stopServer(restartReason());
                awaitTermination();
                restart();
            });
        }
    }

    /** Stops this incarnation permanently. Waits for a restart in progress. */
    public void retire(StoreUnavailableException why) {
        while (!replica.isClosed() && !restarting.compareAndSet(false, true)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        if (replica.isClosed()) {
            return;
        }
        try {
            replica.retire(why);
        } finally {
            restarting.set(false);
        }
    }

    /** Schedules a restart of the server with this configuration. Does not wait. */
    public void recover(Membership membership) {
        recoveryDeadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_TIMEOUT_SECONDS);
        recoveryAfter = replica.member().position().configurationIndex();
        recovery = membership;
        replica.setProblem("a recovery is in progress");
    }

    private boolean needsRestart() {
        if (replica.isRetired() || backoff.isWaiting(System.nanoTime())) {
            return false;
        }
        RatisMember started = replica.memberOrNull();
        if (started != null && started.votesByOldConfiguration()) {
            replica.setProblem("it votes with an outdated configuration");
        }
        return replica.problem() != null
                || recovery != null
                || (started != null && !started.isRunning() && replica.unreadable() == null);
    }

    private String restartReason() {
        return Objects.requireNonNullElse(replica.problem(), "the Raft server of this member stopped");
    }

    private void restart() {
        String why = restartReason();
        try {
            replica.stopServer(why);
            if (replica.isClosed() || !StartupChecks.hasFreeSpace(directory)) {
                return;
            }
            if (!replica.stateMachine()
                    .isServerTerminated()) { // or it could write to files that the next server has already read
                throw new IOException("the previous Raft server has not stopped yet");
            }
            if (loggedFailure == null) {
                LOG.warn("restarting the member in {}: {}", directory, why);
            }
            replica.resetStateMachine();
            if (startServer()) {
                recovery = null;
            }
            backoff.succeeded();
            replica.resume();
            loggedFailure = null;
            replica.reportMissedChanges();
        } catch (IOException | RuntimeException e) {
            String failure = String.valueOf(e.getMessage());
            if (backoff.failed(e, System.nanoTime())) {
                replica.loadFailed(failure, e);
            }
            if (!failure.equals(loggedFailure)) { // retried twice a second
                LOG.warn("the member in {} cannot be started yet: {}", directory, failure);
                loggedFailure = failure;
            }
        } finally {
            restarting.set(false);
            RatisMember now = replica.memberOrNull();
            if (replica.isClosed() && now != null) {
                now.close();
            }
        }
    }

    /** Fails all further reads and prevents restarts. */
    public void close() {
        replica.close();
    }

    /**
     * Returns the server to close, or null. Waits without a timeout for a start or restart in progress, whose caller may
     * have been interrupted.
     */
    public @Nullable RatisMember awaitStart() {
        while (!starting.isDone() || restarting.get()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return replica.memberOrNull();
    }

    /** Waits without a timeout until a closed server has stopped writing to its files. */
    public void awaitTermination() {
        while (!replica.stateMachine().isServerTerminated()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }
}
