package io.concordcache.raft.member;

import io.concordcache.raft.access.AccessFileWatcher;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.member.admin.FatalErrorWatchdog;
import io.concordcache.raft.member.admin.FeatureLevelReconciler;
import io.concordcache.raft.member.admin.GracefulShutdown;
import io.concordcache.raft.member.admin.MembershipMonitor;
import io.concordcache.raft.member.identity.IncarnationFiles;
import io.concordcache.raft.member.memory.PeerDataLimits;
import io.concordcache.raft.member.replica.StartDeadline;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.tls.FileChangeDetector;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts one incarnation of a member, schedules its periodic tasks, and shuts it down. */
final class MemberLifecycle implements ExitHook.Task {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);
    /** How long a caller waits for the shutdown, which then continues in the background. */
    private static final long CLOSE_TIMEOUT_MILLIS = 45_000;

    /** How long a graceful shutdown waits for a snapshot that is being written. */
    private static final long SNAPSHOT_GRACE_SECONDS = 5;

    private static final long INTERRUPTED_MILLIS = 3_000;
    private static final long START_PAUSE_MILLIS = 5;
    private static final long CATCH_UP_POLL_MILLIS = 200;

    /** A new JVM on a busy machine needs several seconds for its first gRPC call. Silent members are not awaited. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long CONNECT_PAUSE_MILLIS = 20;

    /** For this long, a new store does not log why its feature level is not raised, since its leader may still be starting. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How often to check whether Ratis has stopped the server and whether it can be restarted. */
    private static final long SUPERVISE_MILLIS = 500;

    private static final long VOTER_CHECK_MILLIS = 2000;

    /** Container platforms allow a process 10 to 30 seconds to shut down. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);

    private final MemberComponents components;
    private final FatalErrorWatchdog watchdog;
    private final StartReporter startReporter;

    /** Completes when the shutdown has finished and the directory is unlocked. */
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();

    /** The read barrier that startup is waiting for, or null. Confined to the starting thread. */
    private @Nullable CompletableFuture<Void> catchUp;

    /** Whether this member has served, and so has to leave its cluster on shutdown. */
    private volatile boolean served;

    /** Whether the log says that this member waits to be added. */
    private volatile boolean awaitsOperator;

    MemberLifecycle(MemberComponents components) {
        this.components = components;
        this.startReporter = new StartReporter(components);
        this.watchdog = new FatalErrorWatchdog(
                components.registrations.errors(), components.replicaSupervisor, components.admin);
    }

    MemberComponents components() {
        return components;
    }

    /**
     * Starts the Raft server; blocks.
     *
     * @param bootstrap the bootstrap that the previous incarnation decided, or null
     */
    void start(Decision.@Nullable Bootstrap bootstrap) {
        startReporter.start();
        components.replicaSupervisor.start();
        try {
            if (components.monitor != null) {
                components.monitor.start(bootstrap);
            }
        } catch (IOException e) {
            throw StartupChecks.startException(components.settings, components.directory.path(), e);
        }
    }

    /** Completes with the decision that ends this incarnation; never for a single node. */
    CompletableFuture<Decision> ended() {
        return components.monitor == null ? new CompletableFuture<>() : components.monitor.ended();
    }

    /**
     * Waits until the member serves or, if an operator has to add it, until it is ready to be added.
     *
     * @return false if this incarnation has {@link #ended} instead
     */
    boolean awaitService() {
        ClusterSettings cluster = components.cluster;
        if (cluster == null) {
            components.replicaSupervisor.awaitLeadership();
        } else if (!awaitCluster(cluster)) {
            return false;
        }
        startReporter.stop();
        boolean isNew = components.monitor == null
                ? components.replica.state().lastStamp() == Stamp.ZERO
                : components.monitor.hasBootstrapped();
        components.commit.start();
        components.lockLanes.start();
        components.backgroundCommit.start();
        if ((cluster == null || !needsOperatorToAdd(cluster)) && !awaitLevel(isNew)) {
            return false;
        }
        repeat(this::reconcileLevel, FeatureLevelReconciler.INTERVAL_MILLIS);
        repeat(
                components.snapshots::snapshotIfIdle,
                components.settings.snapshots().interval().toMillis());
        repeat(components::pollBudgets, PeerDataLimits.POLL_MILLIS);
        if (components.cluster != null) {
            if (!needsOperatorToAdd(components.cluster)) {
                components.pollReleases();
            }
            repeat(this::supervise, SUPERVISE_MILLIS);
            repeat(components.statusReporter::checkVoters, VOTER_CHECK_MILLIS);
            components.watches.start();
            if (ExitHook.add(this) && components.closed.get()) {
                ExitHook.remove(this);
            }
        }
        AccessFileWatcher access = components.access;
        if (access != null) {
            repeat(() -> reloadAccess(access), FileChangeDetector.LOOK_MILLIS);
        }
        if (components.monitor != null) {
            components.monitor.onServing();
        }
        watchdog.start();
        logStartup();
        served = true;
        return true;
    }

    /** Spares writers the wait for a lease that is only being kept alive, if the JVM exits without closing this member. */
    @Override
    public Runnable finish() {
        return () -> runStep(components.leases::releaseIfIdle);
    }

    /** Returns whether an operator has to add this member. */
    private static boolean needsOperatorToAdd(ClusterSettings cluster) {
        return cluster.joining()
                && !cluster.hasDynamicMembership()
                && !cluster.self().isLaterIncarnation();
    }

    private void logStartup() {
        Durability durability = components.settings.durability();
        String data = durability == Durability.MEMORY
                ? "the cache's entries are lost when "
                        + (components.cluster == null ? "it stops" : "a majority of the members stops")
                        + " (durability memory)" + describeTemporaryFiles()
                : "data in " + components.directory.path() + " (durability "
                        + (durability == Durability.BY_VOTERS
                                ? "fsync while it is the only voter, otherwise disk"
                                : durability.name().toLowerCase(Locale.ROOT))
                        + ")";
        String release = "; release " + ConcordRelease.VERSION + ", feature level " + components.replica.level();
        if (components.cluster == null) {
            components.log.started(
                    "cluster '" + components.settings.clusterName() + "', single node", null, data + release);
            return;
        }
        String who = "member " + components.cluster.self() + " of cluster '" + components.settings.clusterName() + "'";
        if (needsOperatorToAdd(components.cluster) && !awaitsOperator) {
            components.log.waiting(who, "to be added");
            awaitsOperator = true;
            return;
        }
        awaitsOperator = false;
        Member leads = components.statusReporter.leader();
        components.log.started(
                who,
                leads,
                "members " + components.replica.members() + ", " + (leads == null ? "nobody" : leads.id()) + " leads; "
                        + data + release);
    }

    /**
     * Describes the files that a cluster member writes despite durability {@code memory}. A single node writes no
     * entries.
     */
    private String describeTemporaryFiles() {
        return components.cluster == null
                ? ""
                : "; until this member stops, its entries are also in unencrypted temporary files in "
                        + components.directory.path() + ": up to 2 snapshots of all entries, and a log of about "
                        + Math.max(1, components.settings.snapshots().bytes() >> 20)
                        + " MB plus up to twice the size of a snapshot";
    }

    private void reloadAccess(AccessFileWatcher access) {
        if (access.reloadIfChanged()) {
            components.changeStreams.checkAll();
            components.resumableStreams.checkAll();
            components.leases.clients().revokeAll(); // revalidation checks the new roles
        }
    }

    private void repeat(Runnable task, long millis) {
        var _ = components.scheduler.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Waits until the store has a feature level at which this member may serve; false if the incarnation ends first. The member replicates meanwhile, so
     * that an operator can finalize the cluster.
     */
    private boolean awaitLevel(boolean isNew) {
        if (components.levelReconciler.mayServe()) {
            return true;
        }
        StartDeadline deadline = StartDeadline.of(components.replica);
        long reportAt = System.nanoTime() + (isNew ? QUIET_NANOS : 0);
        String reported = null;
        while (!components.levelReconciler.mayServe()) {
            if (ended().isDone()) {
                return false;
            }
            requireOpen();
            String obstacle = components.levelReconciler.raiseForStart(isNew);
            if (deadline.hasPassed(false)) {
                throw notServed(
                        deadline, Objects.requireNonNullElse(obstacle, "it did not catch up; see concord status"));
            }
            if (obstacle != null && !obstacle.equals(reported) && System.nanoTime() - reportAt >= 0) {
                LOG.warn("The member in {} waits before it serves: {}", components.directory.path(), obstacle);
                components.statusReporter.setStartProgress(obstacle);
                reported = obstacle;
            }
            if (!components.levelReconciler.mayServe()) {
                components.replicaSupervisor.superviseStart();
                pauseStart(reported == null ? START_PAUSE_MILLIS : CATCH_UP_POLL_MILLIS);
            }
        }
        components.statusReporter.setStartProgress(null);
        return true;
    }

    private void reconcileLevel() {
        if (components.statusReporter.leader() != null) {
            components.levelReconciler.reconcile();
        }
    }

    private StartException notServed(StartDeadline deadline, String why) {
        return new StartException("the member in " + components.directory.path() + " did not serve within "
                + deadline.seconds() + " s: " + why);
    }

    private void requireOpen() {
        if (components.closed.get()) {
            throw new StartException("the store was closed while it was starting");
        }
        requireReadable();
    }

    /** Waits until there is a leader and this replica is up to date; false if the incarnation ends first. */
    private boolean awaitCluster(ClusterSettings cluster) {
        StartDeadline deadline = StartDeadline.of(components.replica);
        boolean hasSeenLeader = false;
        while (components.statusReporter.leader() == null || !isUpToDate() || !awaitUpdater(deadline)) {
            RatisMember member = components.replica.memberOrNull();
            if (ended().isDone()) {
                return false;
            }
            if (needsOperatorToAdd(cluster) && member != null && member.hasGroup()) {
                return true;
            }
            components.replicaSupervisor.superviseStart();
            requireReadable();
            hasSeenLeader |= components.statusReporter.leader() != null;
            if (components.monitor != null
                    && (components.monitor.wasQueued()
                            || !components.monitor.guard().starting().isEmpty())) {
                deadline.deferred();
            }
            if (deadline.hasPassed(hasSeenLeader)) {
                String usual =
                        components.statusReporter.leader() == null ? "no leader was elected" : "it did not catch up";
                throw notServed(
                        deadline,
                        Objects.requireNonNullElse(
                                components.statusReporter.problem(), usual + "; see concord status"));
            }
            pauseStart(START_PAUSE_MILLIS);
        }
        if (cluster.self().isLaterIncarnation()) {
            awaitConnections();
        }
        if (ended().isDone()) {
            return false;
        }
        requireOpen();
        try {
            new IncarnationFiles(components.directory.path(), components.settings.clusterName()).deleteRetired();
        } catch (IOException e) {
            LOG.warn("The retired data in {} cannot be deleted: {}", components.directory.path(), e.toString());
        }
        return true;
    }

    /**
     * Waits until Ratis' updater has reached the present commit index, or this member's calls would wait for that after the next
     * change of leader. Needs no quorum. At the deadline the member starts anyway, since its data is up to date.
     *
     * @return false if the Raft server has stopped, and must be restarted
     */
    private boolean awaitUpdater(StartDeadline deadline) {
        RatisMember server = components.replica.memberOrNull();
        RatisStateMachine machine = components.replica.stateMachine();
        long committed = machine.committedIndex();
        while (server != null && !machine.awaitFollowed(committed, Duration.ofMillis(CATCH_UP_POLL_MILLIS))) {
            if (ended().isDone() || components.closed.get()) {
                break;
            }
            if (!server.isRunning()) {
                catchUp = null;
                return false;
            }
            if (deadline.hasPassed(true)) {
                LOG.warn(
                        "The member in {} starts although Ratis has processed its log only up to index {} of {}. Calls may fail if"
                                + " the leader changes soon; check the CPU load and the disk",
                        components.directory.path(),
                        machine.followedIndex(),
                        committed);
                break;
            }
            startReporter.awaitingUpdater(machine.followedIndex(), committed);
            pauseStart(START_PAUSE_MILLIS);
        }
        return true;
    }

    /**
     * Waits for connections to the other voters, so that a rejoined member can vote and be elected at once. A
     * rolling restart stops the next member as soon as this one serves.
     */
    private void awaitConnections() {
        long began = System.nanoTime();
        while (System.nanoTime() - began < CONNECT_NANOS && !ended().isDone()) {
            Voters voters = components.replica.member().voters();
            if (voters == null || components.reconnector.areOpen(voters.others())) {
                return;
            }
            components.reconnector.checkConnections(voters.others());
            pauseStart(CONNECT_PAUSE_MILLIS);
        }
    }

    private void requireReadable() {
        StoreException why = components.replica.unreadable();
        if (why != null && !components.replica.hasDiverged()) {
            throw new StartException(
                    "the store in " + components.directory.path() + " cannot serve: " + why.getMessage(), why);
        }
    }

    private static void pauseStart(long millis) {
        if (Thread.currentThread().isInterrupted()) {
            throw new StartException("interrupted while the store was starting");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Waits briefly for the read barrier. If it takes longer, it stays pending for the next call. */
    private boolean isUpToDate() {
        CompletableFuture<Void> pass =
                catchUp == null || catchUp.isCompletedExceptionally() ? components.barrier.await() : catchUp;
        catchUp = pass;
        try {
            pass.get(CATCH_UP_POLL_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while the store was starting", e);
        }
    }

    private void supervise() {
        if (components.closed.get()) {
            return; // a member that is shutting down must not restart its server
        }
        RatisMember started = components.replica.memberOrNull();
        Voters voters = started == null ? null : started.voters();
        if (voters != null) {
            components.reconnector.checkConnections(voters.others());
            components.pollReleases();
        }
        components.directory.checkFiles();
        components.replicaSupervisor.supervise();
        if (components.voterReconciler != null) {
            components.voterReconciler.reconcile();
        }
        if (awaitsOperator && voters != null && components.statusReporter.leader() != null) {
            logStartup();
        }
        if (voters != null) {
            components.log.reportLeader(components.statusReporter.leader());
        }
    }

    /**
     * Shuts the member down, waiting up to 45 s, or 3 s if interrupted. The directory stays locked for as long as this
     * incarnation may write to it; see {@link #terminated}. Idempotent.
     */
    void close() {
        if (!components.closed.compareAndSet(false, true)) {
            return;
        }
        MembershipMonitor monitor = components.monitor;
        ExitHook.remove(this);
        runStep(watchdog::close);
        if (monitor != null) {
            runStep(monitor::close);
        }
        RatisMember running = components.replica.memberOrNull();
        if (running != null && components.cluster != null) {
            runStep(components.resumableStreams::reportPositions);
            runStep(components.leases::release);
            GracefulShutdown shutdown = components.gracefulShutdown;
            if (shutdown != null) {
                runStep(() -> shutdown.run(running, served ? LEAVE_TIMEOUT : Duration.ZERO));
                runStep(components.resumableStreams::reportPositions); // that may have taken seconds
            }
        }
        runStep(components.replicaSupervisor::close);
        runStep(components.commit::close);
        runStep(components.lockLanes::close);
        runStep(components.backgroundCommit::close);
        runStep(components.barrier::close);
        runStep(components.scheduler::shutdownNow);
        Thread closer = StoreThreads.daemon("concord-close").newThread(this::releaseResources);
        closer.start();
        if (awaitTermination(closer)) {
            components.log.stopped();
        } else {
            TimeoutException where = new TimeoutException("stack of the closing thread");
            where.setStackTrace(closer.getStackTrace());
            LOG.warn("the store in {} is still closing", components.directory.path(), where);
        }
    }

    /** Completes when {@link #close} has unlocked the directory, which may be after it has returned. */
    CompletableFuture<Void> terminated() {
        return terminated;
    }

    private void releaseResources() {
        runStep(components.forwarding::close);
        if (components.monitor != null) {
            runStep(components.monitor::awaitClosed);
        }
        runStep(this::closeServer);
        // Also without a current server: one that a restart or Ratis itself has closed may still be writing.
        runStep(components.replicaSupervisor::awaitTermination);
        if (components.tls != null) {
            runStep(components.tls::close);
        }
        runStep(components.history::clear);
        runStep(components.buffers::close);
        runStep(this::finishSnapshot);
        runStep(components.replica.stateMachine()::release);
        runStep(components.directory::close);
        terminated.complete(null);
    }

    private void closeServer() {
        RatisMember server = components.replicaSupervisor.awaitStart();
        if (server != null) {
            server.close();
        }
    }

    /** Runs one step of the shutdown. A failure must not skip the later steps, which free the port and the directory. */
    private void runStep(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("the store in {} did not close cleanly", components.directory.path(), e);
        } catch (Error e) {
            components.registrations.errors().record(Thread.currentThread(), e);
        }
    }

    /**
     * Waits for the closing thread; briefly even if interrupted, because the next store needs the directory and the
     * port.
     */
    private static boolean awaitTermination(Thread closer) {
        try {
            closer.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            try {
                closer.join(INTERRUPTED_MILLIS);
            } catch (InterruptedException again) {
                LOG.debug("interrupted twice", again);
            }
            Thread.currentThread().interrupt();
        }
        return !closer.isAlive();
    }

    private void finishSnapshot() {
        components.snapshotWriter.shutdown();
        try {
            if (components.snapshotWriter.awaitTermination(SNAPSHOT_GRACE_SECONDS, TimeUnit.SECONDS)) {
                return;
            }
            components.replica.stateMachine().release(); // cancels the snapshot; the log has all of its content
            // No timeout: the snapshot may be in an fsync of gigabytes.
            boolean _ = components.snapshotWriter.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
