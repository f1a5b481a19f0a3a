package io.concordcache.raft.member;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.RollbackDetector;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the successive incarnations of a member: when one ends, starts the next behind the same store. Thread-safe. */
final class MemberSupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
    private static final long RETRY_MILLIS = 1_000;
    private static final long POLL_MILLIS = 10;

    /** How long closing waits for an incarnation that is starting. */
    private static final long CLOSE_MILLIS = 45_000;

    /** How long startup keeps trying new incarnations. */
    private static final long RESTARTS_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** How long a restart waits for the previous incarnation to unlock the directory, after its close has timed out. */
    private static final Duration UNLOCK_TIMEOUT = Duration.ofMinutes(2);

    private final MemberSettings settings;
    private final Duration unlockTimeout;
    private final StoreRegistrations registrations;

    private final RollbackDetector rollbacks = new RollbackDetector();
    private volatile MemberLifecycle latest;

    /** The incarnation that served last; null until the first does. Callers use it while the next one catches up. */
    private volatile @Nullable MemberComponents serving;

    /** The thread that replaces an incarnation that has served; null if none has ended. */
    private volatile @Nullable Thread rejoining;

    private volatile boolean closed;

    /**
     * Starts the Raft server.
     *
     * @throws StartException if the start fails; the message says why and what to do
     */
    MemberSupervisor(MemberSettings settings, StoreRegistrations registrations) {
        this(settings, registrations, UNLOCK_TIMEOUT);
    }

    MemberSupervisor(MemberSettings settings, StoreRegistrations registrations, Duration unlockTimeout) {
        this.settings = settings;
        this.unlockTimeout = unlockTimeout;
        this.registrations = registrations;
        this.latest = MemberLauncher.open(settings, registrations, MemberLauncher.Handover.NONE);
    }

    MemberLifecycle latest() {
        return latest;
    }

    /** @throws StoreUnavailableException if the member has never served */
    MemberComponents serving() {
        MemberComponents components = serving;
        if (components == null) {
            String problem = latest.components().statusReporter.problem();
            throw new StoreUnavailableException(
                    "this member is still starting" + (problem == null ? "" : ": " + problem));
        }
        return components;
    }

    /**
     * Waits until the member serves, in this incarnation or a later one.
     *
     * @throws StartException if the start times out or the member has to stop
     */
    void awaitService() {
        if (!latest.awaitService()) {
            restartUntilServing();
        }
        MemberLifecycle started = latest;
        MemberComponents before = serving;
        if (before != null) {
            detectRollback(historyOf(before), historyOf(started.components()));
        }
        serving = started.components();
        var _ = started.ended().thenAccept(decision -> {
            Thread thread = StoreThreads.daemon("concord-rejoin").newThread(() -> replace(started, decision));
            rejoining = thread;
            thread.start();
        });
    }

    RollbackDetector rollbacks() {
        return rollbacks;
    }

    private static Response.History historyOf(MemberComponents incarnation) {
        return incarnation
                .replica
                .stateMachine()
                .history(Objects.requireNonNull(incarnation.monitor).guard().clusterId());
    }

    private void detectRollback(Response.History before, Response.History now) {
        if (before.clusterId().matches(now.clusterId())) {
            var _ = rollbacks.observe(before.epochs(), before.index());
            var _ = rollbacks.observe(now.epochs(), now.index());
        } else {
            rollbacks.onNewCluster();
        }
    }

    /** The timeout starts here, because the first incarnation may have taken long to load its data. */
    private void restartUntilServing() {
        long began = System.nanoTime();
        do {
            MemberLifecycle ended = latest;
            Decision decision = ended.ended().join();
            if (decision instanceof Decision.Stop || System.nanoTime() - began >= RESTARTS_NANOS) {
                throw new StartException(cannotServe(ended, decision));
            }
            logRestart(decision);
            long closing = System.nanoTime();
            terminate(ended);
            began += System.nanoTime() - closing; // a slow close does not count against the timeout
            open(handover(ended, decision));
        } while (!latest.awaitService());
    }

    /** Closes an incarnation and waits until it has unlocked the directory or the store is closed. */
    private void terminate(MemberLifecycle ended) {
        ended.close();
        long began = System.nanoTime();
        while (!closed && !ended.terminated().isDone()) {
            if (System.nanoTime() - began > unlockTimeout.toNanos()) {
                throw new StartException(
                        "the member in " + ended.components().directory.path()
                                + " cannot restart: its previous incarnation is still closing its files after "
                                + unlockTimeout.toSeconds() + " s; check the disk, and restart the process");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new StartException("interrupted while the store was starting");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    private void open(MemberLauncher.Handover handover) {
        if (!closed) {
            latest = MemberLauncher.open(settings, registrations, handover);
        }
        if (closed) {
            latest.close();
            throw new StartException("the store was closed while it was starting");
        }
    }

    private static MemberLauncher.Handover handover(MemberLifecycle ended, Decision decision) {
        return new MemberLauncher.Handover(
                decision, Objects.requireNonNull(ended.components().monitor).predecessor());
    }

    private void replace(MemberLifecycle ended, Decision decision) {
        boolean isFinal = decision instanceof Decision.Stop;
        String message = cannotServe(ended, decision);
        if (isFinal) {
            LOG.error("{}", message);
        } else {
            logRestart(decision);
        }
        ended.components()
                .replicaSupervisor
                .retire(new StoreUnavailableException(isFinal ? message : message + ". It is rejoining"));
        registrations.listeners().retired();
        long rollbacksBefore = rollbacks.count();
        MemberLauncher.Handover handover = handover(ended, decision);
        while (!isFinal && !closed) {
            try {
                terminate(latest);
                open(handover);
                handover = afterFailure(latest);
                awaitService();
                registrations.subscriptions().publishMissed();
                if (rollbacks.count() != rollbacksBefore) {
                    registrations.listeners().rolledBack();
                }
                registrations.listeners().rejoined(latest.components().history::end);
                return;
            } catch (RuntimeException e) { // only this loop retries
                if (!closed) {
                    LOG.warn("The member cannot rejoin yet: {}", String.valueOf(e.getMessage()));
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
                }
            }
        }
    }

    /**
     * The next attempt starts from the contents of the directory, as a new process would, but stays bound to its
     * cluster.
     */
    private static MemberLauncher.Handover afterFailure(MemberLifecycle failed) {
        return new MemberLauncher.Handover(
                null, Objects.requireNonNull(failed.components().monitor).predecessor());
    }

    private void logRestart(Decision decision) {
        if (decision instanceof Decision.Retire retire) {
            LOG.warn(
                    "{}. It rejoins as a new incarnation{}",
                    retire.why(),
                    settings.durability() == Durability.MEMORY
                            ? ""
                            : "; its data stays in " + settings.directory() + "/retired until it has caught up");
        } else if (decision instanceof Decision.Discard discard && !discard.isExpected()) {
            LOG.warn("{}", discard.why());
        } else {
            LOG.info("{}", reasonOf(decision));
        }
    }

    private static String cannotServe(MemberLifecycle lifecycle, Decision decision) {
        return "the member in " + lifecycle.components().directory.path() + " cannot serve: " + reasonOf(decision);
    }

    private static String reasonOf(Decision decision) {
        if (decision instanceof Decision.Stop stop) {
            return stop.why();
        } else if (decision instanceof Decision.Retire retire) {
            return retire.why();
        } else if (decision instanceof Decision.Discard discard) {
            return discard.why();
        }
        return "a majority of the members have no data, so they bootstrap an empty cluster";
    }

    @Override
    public void close() {
        closed = true;
        Thread thread = rejoining;
        latest.close();
        if (thread != null) {
            LockSupport.unpark(thread);
            try {
                thread.join(CLOSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
