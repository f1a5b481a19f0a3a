package io.concordcache.raft.member;

import io.concordcache.raft.access.Access;
import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.tls.FileWatch;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** The start of a member after its Raft server runs, what is looked after while it serves, and its end. */
final class MemberLife {
    private static final Logger LOG = Log.of(MemberLife.class);
    /** Longer than a log that does not end is waited for: whoever starts again in this directory needs it. */
    private static final long CLOSE_TIMEOUT_MILLIS = 45_000;

    private static final long INTERRUPTED_MILLIS = 3_000;
    private static final long START_PAUSE_MILLIS = 5;
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long CONNECT_PAUSE_MILLIS = 20;
    /** How often we look whether Ratis gave the member up, and whether it can be started again. */
    private static final long SUPERVISE_MILLIS = 500;

    /** Platforms give a process 10 to 30 seconds to end. */
    private static final Duration LEAVE_PATIENCE = Duration.ofSeconds(10);

    /** Without a leader for so long, a member asks the others whether it still is one. */
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final MemberParts parts;
    /** When this member last knew a leader, or asked whether it still is one. Guarded by the timer's thread. */
    private long ledAt = System.nanoTime();

    /** Whether this member was part of its cluster, and so has something to leave. */
    private volatile boolean served;

    /** Completes when this member is none any more but may begin anew, with others whom it can ask. */
    private final CompletableFuture<List<Member>> beginsAnew = new CompletableFuture<>();

    MemberLife(MemberParts parts) {
        this.parts = parts;
    }

    MemberParts parts() {
        return parts;
    }

    CompletableFuture<List<Member>> beginsAnew() {
        return beginsAnew;
    }

    /** Whether {@link #awaitService} has returned. */
    boolean hasStarted() {
        return served;
    }

    /** Waits until the member serves; one that is joining, until it waits to be added. */
    void awaitService() {
        if (parts.cluster == null) {
            parts.replica.awaitLead();
        } else if (!isToBeAdded(parts.cluster)) {
            awaitMajority();
            if (parts.cluster.self().isLaterLife()) {
                awaitConnections();
            }
        }
        parts.commit.start();
        parts.upkeep.start();
        repeat(
                parts.snapshots::shortenIdleLog,
                parts.settings.snapshots().interval().toMillis());
        if (parts.cluster != null) {
            repeat(this::supervise, SUPERVISE_MILLIS);
        }
        Access access = parts.access;
        if (access != null) {
            repeat(() -> lookAt(access), FileWatch.LOOK_MILLIS);
        }
        tellTheLog();
        served = true;
    }

    /** Whether somebody has to add this member. */
    private static boolean isToBeAdded(ClusterSettings cluster) {
        return cluster.joining() && !cluster.self().isLaterLife();
    }

    private void tellTheLog() {
        String data = parts.settings.durability() == Durability.MEMORY
                ? "nothing is kept when " + (parts.cluster == null ? "it ends" : "more than half of them end")
                        + " (durability memory)" + temporaryFiles()
                : "data in " + parts.directory.path() + " (durability "
                        + parts.settings.durability().name().toLowerCase(Locale.ROOT) + ")";
        if (parts.cluster == null) {
            parts.log.serves("cluster '" + parts.settings.clusterName() + "', alone in this JVM", null, data);
            return;
        }
        String who = "member " + parts.cluster.self() + " of cluster '" + parts.settings.clusterName() + "'";
        if (isToBeAdded(parts.cluster)) {
            parts.log.waits(who, "to be added");
            return;
        }
        Member leads = parts.standing.leader();
        parts.log.serves(
                who,
                leads,
                "members " + parts.replica.members() + ", " + (leads == null ? "nobody" : leads.id()) + " leads; "
                        + data);
    }

    /** What a member with durability {@code memory} writes to files nevertheless; a single node writes no entries. */
    private String temporaryFiles() {
        return parts.cluster == null
                ? ""
                : "; until this member stops, its entries are also in unencrypted temporary files in "
                        + parts.directory.path() + ": up to 3 snapshots of all entries, and a log of about "
                        + Math.max(1, parts.settings.snapshots().bytes() >> 20) + " MB or the size of a snapshot";
    }

    private void lookAt(Access access) {
        if (access.look()) {
            parts.feeds.checkAll();
        }
    }

    private void repeat(Runnable task, long millis) {
        var unused = parts.scheduler.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** There is a leader, and this replica is up to date. */
    private void awaitMajority() {
        long began = System.nanoTime();
        long deadline = began + TimeUnit.SECONDS.toNanos(Replica.START_TIMEOUT_SECONDS);
        long lookAgain = began + LEADERLESS_NANOS;
        while (parts.standing.leader() == null || !passes(Duration.ofMillis(200))) {
            if (parts.replica.superviseStart()) {
                lookAgain = System.nanoTime(); // so do the servers of members that were removed
            }
            StoreException why = parts.replica.unreadable();
            if (why != null) {
                throw new StartException(
                        "the store in " + parts.directory.path() + " cannot serve: " + why.getMessage(), why);
            }
            if (System.nanoTime() - lookAgain >= 0) {
                Expulsion.Verdict none = parts.expulsion == null ? null : parts.expulsion.look();
                if (none != null) {
                    String what = "the member in " + parts.directory.path() + " cannot serve: " + none.why();
                    throw none.beginsAnew()
                            ? new StartException(what, new ForgottenException(none.why(), false))
                            : new StartException(what);
                }
                lookAgain = System.nanoTime() + LEADERLESS_NANOS;
            }
            if (System.nanoTime() - deadline >= 0) {
                throw new StartException("the member in " + parts.directory.path() + " did not serve within "
                        + Replica.START_TIMEOUT_SECONDS + " s: "
                        + (parts.standing.leader() == null ? "no leader was elected" : "it did not catch up")
                        + "; check that a majority of " + parts.replica.member().members() + " runs");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new StartException("interrupted while the store started");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(START_PAUSE_MILLIS));
        }
    }

    /**
     * One that comes to a cluster that serves can be elected at once, and vote: whoever replaces all members one after the other
     * ends the next when it hears that this one serves. Waits a moment at most.
     */
    private void awaitConnections() {
        long began = System.nanoTime();
        while (System.nanoTime() - began < CONNECT_NANOS) {
            Voters voters = parts.replica.member().voters();
            if (voters == null || parts.reconnector.areOpen(voters.others())) {
                return;
            }
            parts.reconnector.look(voters.others());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CONNECT_PAUSE_MILLIS));
        }
    }

    private boolean passes(Duration patience) {
        CompletableFuture<Void> pass = parts.barrier.await();
        try {
            pass.get(patience.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            pass.cancel(false);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while the store started", e);
        }
    }

    private void supervise() {
        if (parts.closed.get()) {
            return; // one that leaves has no server any more, and needs none
        }
        RatisMember started = parts.replica.memberOrNull();
        Voters voters = started == null ? null : started.voters();
        if (voters != null) {
            parts.reconnector.look(voters.others());
        }
        if (parts.expulsion != null) {
            lookWhetherExpelled(parts.expulsion);
        }
        parts.directory.checkFiles();
        parts.replica.supervise();
        if (parts.seats != null) {
            parts.seats.look();
        }
        if (voters != null) {
            parts.log.leads(parts.standing.leader());
        }
    }

    /** After a while without a leader, on a thread that may wait. */
    private void lookWhetherExpelled(Expulsion expulsion) {
        long now = System.nanoTime();
        if (expulsion.isLed()) {
            ledAt = now;
        } else if (now - ledAt >= LEADERLESS_NANOS) {
            ledAt = now;
            Threads.daemon("concord-expulsion")
                    .newThread(() -> {
                        Expulsion.Verdict none = expulsion.look();
                        if (none != null) {
                            String what = "the member in " + parts.directory.path() + " cannot serve: " + none.why();
                            parts.replica.retire(new StoreUnavailableException(
                                    none.beginsAnew() ? what + ". It begins anew, without what it has" : what));
                            if (none.beginsAnew()) {
                                beginsAnew.complete(none.known());
                            }
                        }
                    })
                    .start();
        }
    }

    /** Ends the member; waits for that for 45 s at most, for 3 s if it is interrupted. Does nothing the second time. */
    void close() {
        if (!parts.closed.compareAndSet(false, true)) {
            return;
        }
        RatisMember running = parts.replica.memberOrNull();
        if (running != null && parts.cluster != null) {
            parts.leases.giveBack();
            if (parts.departure != null) {
                parts.departure.from(running, served ? LEAVE_PATIENCE : Duration.ZERO);
            }
        }
        parts.replica.close();
        parts.commit.close();
        parts.upkeep.close();
        parts.barrier.close();
        parts.scheduler.shutdownNow();
        Thread closer = Threads.daemon("concord-close").newThread(() -> {
            RatisMember ending = parts.replica.awaitStart();
            if (ending != null) {
                ending.close();
                parts.replica.awaitEnd(); // else the next store in this directory would find it still written
            }
            parts.forwarding.close();
            if (parts.tls != null) {
                parts.tls.close();
            }
            finishSnapshot();
            parts.directory.close();
        });
        closer.start();
        if (hasEnded(closer)) {
            parts.log.ended();
        } else {
            LOG.warn("the store in {} is still closing", parts.directory.path());
        }
    }

    /** Waits for it; one who is interrupted waits a little, too, for the next store needs the directory and the port. */
    private static boolean hasEnded(Thread closer) {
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
        parts.snapshotWriter.shutdown();
        try {
            if (!parts.snapshotWriter.awaitTermination(Replica.START_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a snapshot is still being written to {}", parts.directory.path());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
