package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.StoreThreads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents two hangs of a closing Ratis server. Thread-safe.
 *
 * <p>It keeps the server from closing under its own lock, as a leader does after it has removed itself
 * ({@code LeaderStateImpl.checkAndUpdateConfiguration}). The close waits for threads that may be waiting for that lock, such as
 * those that send a snapshot or handle a membership change, so it would deadlock.
 *
 * <p>It also stops an updater that fails while another thread closes the server. The updater leaves that to its own call of
 * {@code close}, which then does nothing, so it would spin forever while the other thread joins it ({@code StateMachineUpdater.run}).
 */
final class ServerLifeCycle extends LifeCycle {
    private static final Logger LOG = LoggerFactory.getLogger(ServerLifeCycle.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RaftServer.Division server;
    private final Runnable stopFailedUpdater;

    ServerLifeCycle(RaftServer.Division server, Runnable stopFailedUpdater) {
        super(server.getId());
        this.stopFailedUpdater = stopFailedUpdater;
        this.server = server;
    }

    /**
     * If the caller holds the server lock, closes on another thread. Returns once the server has stopped accepting requests, so that
     * the threads that get the lock next are refused.
     */
    @Override
    public <T extends Throwable> State checkStateAndClose(CheckedRunnable<T> close) throws T {
        if (!Thread.holdsLock(server)) {
            State state = super.checkStateAndClose(close);
            if (state == State.CLOSING) {
                stopFailedUpdater.run();
            }
            return state;
        }
        Thread closer = StoreThreads.daemon("concord-close").newThread(() -> closeAndLogFailure(close));
        closer.start();
        DivisionInfo info = server.getInfo();
        while (closer.isAlive() && (info.isAlive() || info.isLeaderReady())) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return getCurrentState();
    }

    private void closeAndLogFailure(CheckedRunnable<?> close) {
        try {
            var _ = super.checkStateAndClose(close);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            LOG.warn("the Raft server did not close cleanly", e);
        }
    }
}
