package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.ratis.log.MemberLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries in log order, on the thread that first learns of the commit. Ratis' updater thread, which
 * would normally apply them, follows later in batches. Only that thread can process Ratis' own entries, so the others
 * stop at those.
 */
final class LogApplier {
    private static final Logger LOG = LoggerFactory.getLogger(LogApplier.class);
    private static final long HALT_SECONDS = 5;

    /** The state machine. */
    interface Machine {
        /** Applies the next entry. Returns an action to run after the lock is released. */
        Runnable apply(LogEntryProto entry);
    }

    /** Applies backpressure. Only Ratis' updater waits for it, because the other threads also handle heartbeats. */
    interface Throttle {
        /** Whether the next entry should wait. */
        boolean isActive();

        /** Waits while it is active, for a bounded time. */
        void pause();
    }

    interface Work<E extends Exception> {
        void run() throws E;
    }

    private final Object serverLock;
    private final Runnable ratis;
    private final MemberLog log;
    private final AppliedIndex applied;
    private final Machine machine;
    private final Throttle throttle;
    /** Never wait for this lock while holding the server lock: the applying thread may need the server lock. */
    private final ReentrantLock applying = new ReentrantLock();

    /** The failure that stopped the applier; null while it runs. */
    private volatile @Nullable Throwable failure;

    /** Whether the state was released. That is no failure: Ratis' updater may still have to reach the end of a closing server's log. */
    private volatile boolean halted;

    /**
     * Creates an applier for this log and state machine.
     *
     * @param serverLock the monitor of Ratis' server
     * @param ratis wakes Ratis' updater
     */
    LogApplier(
            Object serverLock,
            Runnable ratis,
            MemberLog log,
            AppliedIndex applied,
            Machine machine,
            Throttle throttle) {
        this.serverLock = serverLock;
        this.ratis = ratis;
        this.log = log;
        this.applied = applied;
        this.machine = machine;
        this.throttle = throttle;
    }

    /** Applies all committed entries, unless another thread is applying and will do so. */
    void advance() {
        if (applying.isHeldByCurrentThread()) {
            return; // a reentrant call; the outer loop continues
        }
        if (Thread.holdsLock(serverLock)) {
            ratis.run();
            return;
        }
        while (isBehind()) {
            if (throttle.isActive()) {
                ratis.run();
                return;
            }
            if (!applying.tryLock()) {
                break;
            }
            Runnable after;
            try {
                after = applyNext();
            } finally {
                applying.unlock();
            }
            if (after == null) {
                break;
            }
            after.run();
        }
        if (log.isFarAhead()) {
            ratis.run();
        }
    }

    private boolean isBehind() {
        return failure == null && !halted && applied.get() < log.getLastCommittedIndex();
    }

    /** Returns null if the next entry is left to Ratis. */
    private @Nullable Runnable applyNext() {
        long committed = log.getLastCommittedIndex();
        long next = applied.get() + 1;
        if (next > committed || failure != null || halted) {
            return LogApplier::nothing;
        }
        if (next <= log.installedIndex()) {
            return null; // a snapshot is about to be loaded, and the log's entry may not be the committed one
        }
        try {
            LogEntryProto entry = log.get(next);
            return entry == null || !entry.hasStateMachineLogEntry() ? null : apply(entry);
        } catch (RaftLogIOException e) {
            LOG.debug("cannot read the next entry; leaving it to Ratis, which closes the server if it fails too", e);
            return null;
        } catch (RuntimeException | Error e) {
            return null; // rethrown to Ratis when its updater arrives
        }
    }

    private static void nothing() {}

    private Runnable apply(LogEntryProto entry) {
        try {
            return machine.apply(entry);
        } catch (RuntimeException | Error e) {
            failure = e;
            ratis.run();
            throw e;
        }
    }

    /** Called by Ratis' updater for each state machine entry. Applies it if necessary, and throws if that fails. */
    void follow(LogEntryProto entry) {
        if (throttle.isActive() && entry.getIndex() > applied.get()) {
            throttle.pause();
        }
        Runnable after = LogApplier::nothing;
        applying.lock();
        try {
            Throwable before = failure;
            if (before != null) {
                throw new IllegalStateException("an earlier entry could not be applied", before);
            }
            if (halted) {
                return;
            }
            if (entry.getIndex() > applied.get()) {
                after = apply(entry);
            }
        } finally {
            applying.unlock();
        }
        after.run();
        followed(entry.getIndex());
    }

    /** Processes one of Ratis' own entries, or a snapshot, while no entry is applied. Called by Ratis' updater. */
    <E extends Exception> void exclusively(Work<E> work) throws E {
        long processed;
        applying.lock();
        try {
            if (halted) {
                return;
            }
            work.run();
            processed = applied.get(); // after the unlock, other threads apply entries that the updater has not seen
        } finally {
            applying.unlock();
        }
        followed(processed);
    }

    /** Stops applying, and skips all further entries. Returns false if another thread is still applying after a few seconds. */
    boolean halt() {
        halted = true;
        try {
            if (!applying.tryLock(HALT_SECONDS, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        applying.unlock();
        return true;
    }

    private void followed(long index) {
        log.followed(index);
        advance();
    }
}
