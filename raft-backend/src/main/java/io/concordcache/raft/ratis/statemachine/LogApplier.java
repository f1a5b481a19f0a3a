package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.log.MemberLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies what is committed, in the order of the log, on the thread that hears of it first. The thread of Ratis that would do it
 * follows later, many entries at once; it alone knows entries of Ratis' own, so the others wait for it there.
 */
final class LogApplier {
    private static final Logger LOG = Log.of(LogApplier.class);
    private static final long HALT_SECONDS = 5;

    /** What entries are applied to. */
    interface Machine {
        /** Applies the next entry; returns what is to be done when others may go on. */
        Runnable apply(LogEntryProto entry);
    }

    /** Slows the log down. Only Ratis' thread waits for it: the others also answer heartbeats. */
    interface Throttle {
        /** Whether the next entry should wait. */
        boolean isActive();

        /** Waits while it is active, for a bounded time. */
        void pause();
    }

    /** Something that may fail. */
    interface Work<E extends Exception> {
        void run() throws E;
    }

    private final Object serverLock;
    private final Runnable ratis;
    private final MemberLog log;
    private final AppliedIndex applied;
    private final Machine machine;
    private final Throttle throttle;
    /** Nobody who holds the lock of the server may wait for this one: who applies may have to wait for that. */
    private final ReentrantLock applying = new ReentrantLock();

    /** Why nothing more can be applied. */
    private volatile @Nullable Throwable failure;

    /**
     * Applies to this machine what the log has.
     *
     * @param serverLock that of Ratis' server
     * @param ratis has Ratis follow at once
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

    /** Applies all that is committed, unless another thread is at it, which then does. */
    void advance() {
        if (applying.isHeldByCurrentThread()) {
            return; // what was called meanwhile comes back here, and the loop goes on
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
        return failure == null && applied.get() < log.getLastCommittedIndex();
    }

    /** Null if the next entry is left to Ratis. */
    private @Nullable Runnable applyNext() {
        long committed = log.getLastCommittedIndex();
        long next = applied.get() + 1;
        if (next > committed || failure != null) {
            return LogApplier::nothing;
        }
        if (next <= log.installedIndex()) {
            return null; // a snapshot is about to be loaded, and what the log has there need not be what was committed
        }
        try {
            LogEntryProto entry = log.get(next);
            return entry == null || !entry.hasStateMachineLogEntry() ? null : apply(entry);
        } catch (RaftLogIOException e) {
            LOG.debug("left to Ratis, which closes the server if it cannot read it either", e);
            return null;
        } catch (RuntimeException | Error e) {
            return null; // Ratis is told when it comes here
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

    /** Called by Ratis, for each entry of the state machine; throws if it cannot be applied. */
    void follow(LogEntryProto entry) {
        if (throttle.isActive() && entry.getIndex() > applied.get()) {
            throttle.pause();
        }
        Runnable after = LogApplier::nothing;
        applying.lock();
        try {
            Throwable before = failure;
            if (before != null) {
                throw new IllegalStateException("an entry before could not be applied", before);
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

    /** Does what belongs to an entry of Ratis' own, or to a snapshot, while nothing else is applied. Called by Ratis. */
    <E extends Exception> void exclusively(Work<E> work) throws E {
        applying.lock();
        try {
            work.run();
        } finally {
            applying.unlock();
        }
        followed(applied.get());
    }

    /** Applies nothing more. Returns false if another thread is still applying after some seconds. */
    boolean halt(Throwable why) {
        failure = why;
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
