package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.log.Log;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedRunnable;
import org.slf4j.Logger;

/**
 * Keeps a Ratis server from closing under its own lock, as a leader does after it has removed itself
 * ({@code LeaderStateImpl.checkAndUpdateConfiguration}). The close waits for threads that may be waiting for that lock, such as
 * those that send a snapshot or handle a membership change, so it would deadlock. Thread-safe.
 */
final class ServerLifeCycle extends LifeCycle {
    private static final Logger LOG = Log.of(ServerLifeCycle.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RaftServer.Division server;

    ServerLifeCycle(RaftServer.Division server) {
        super(server.getId());
        this.server = server;
    }

    /**
     * If the caller holds the server lock, closes on another thread. Returns once the server has stopped accepting requests, so that
     * the threads that get the lock next are refused.
     */
    @Override
    public <T extends Throwable> State checkStateAndClose(CheckedRunnable<T> close) throws T {
        if (!Thread.holdsLock(server)) {
            return super.checkStateAndClose(close);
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
            var unused = super.checkStateAndClose(close);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            LOG.warn("the Raft server did not close cleanly", e);
        }
    }
}
