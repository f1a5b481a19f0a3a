package io.concordcache.raft.client;

import io.concordcache.raft.link.LinkHistory;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.RollbackDetector;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which cluster and log a client follows, and resets the client when that log is replaced: by a new cluster, a recovery or an
 * older directory. Each replacement begins a new <em>generation</em>. Thread-safe.
 */
final class LogTracker implements LinkHistory.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LogTracker.class);

    private final Supplier<List<Member>> members;

    /** Is changed only under this lock, together with the reset that follows. */
    private final RollbackDetector rollbacks = new RollbackDetector();

    /** The log index of the newest member list. Guarded by this. */
    private long configurationIndex = -1;

    /** Whether the log that served the last call has epochs. Guarded by this. */
    private boolean hasEpochs;

    /** Members of any other cluster reject this client. */
    private volatile ClusterId clusterId = ClusterId.NONE;

    private volatile Runnable onNewLog = () -> {};

    /** Null if the client follows a cluster that replaces its own. */
    private volatile @Nullable Runnable onReplaced;

    /** @param members supplies the members that warnings name; must not block */
    LogTracker(Supplier<List<Member>> members) {
        this.members = members;
    }

    ClusterId clusterId() {
        return clusterId;
    }

    /** Returns whether a member of this cluster reports an older recovery epoch or member list than is known. */
    synchronized boolean isOutdated(Response.ProbeResult here) {
        ClusterId id = here.clusterId();
        return recoveriesUntil(id) < 0
                || (id.epoch() <= clusterId.epoch() && here.configurationIndex() < configurationIndex);
    }

    private long recoveriesUntil(ClusterId id) {
        return id.isKnown() && clusterId.isKnown() ? id.epoch() - clusterId.epoch() : 0;
    }

    /** Follows the cluster of a probe response. Returns false if the client is pinned to another one. */
    synchronized boolean follow(Response.ProbeResult here) {
        ClusterId id = here.clusterId();
        if (!id.matches(clusterId)) {
            Runnable pinned = onReplaced;
            if (pinned != null) {
                pinned.run();
                return false;
            }
            LOG.warn(
                    "The cluster with id {} is gone; continuing with the new one at {}, id {}",
                    clusterId.text(),
                    here.all(),
                    id.text());
            rollbacks.onNewCluster();
            onNewLog.run();
        } else if (recoveriesUntil(id) != 0) {
            LOG.warn("The cluster was recovered and may have lost its newest writes; continuing with {}", here.all());
            rollbacks.onPossibleLoss();
            onNewLog.run();
        }
        if (id.isKnown()) {
            clusterId = id;
        }
        configurationIndex = here.configurationIndex();
        return true;
    }

    /**
     * @param listener runs before the client switches to a log that may lack entries that it has seen: that of a new
     *     cluster, a recovery, or an older directory; must not block
     */
    void onNewLog(Runnable listener) {
        onNewLog = listener;
    }

    /** As {@link io.concordcache.raft.store.RemoteGroup#pin}. */
    void pin(Runnable listener) {
        onReplaced = listener;
    }

    /** Forgets the log of this generation, which has become shorter although the cluster id is the same. */
    synchronized void onRollback(long generation) {
        if (generation == generation()) {
            rollbacks.onPossibleLoss();
            forgetLog();
        }
    }

    private void forgetLog() {
        LOG.warn(
                "The members {} have restarted with an older state, and lost their newest writes;"
                        + " removed entries may be back, so clear the caches that your own code fills from a database",
                members.get());
        configurationIndex = -1;
        onNewLog.run();
    }

    @Override
    public synchronized void onReported(Response.History history, long index) {
        if (history.clusterId().equals(clusterId) && !rollbacks.isAbandoned(history.epochs())) {
            observe(history, index);
        }
    }

    @Override
    public synchronized void onServed(Response.@Nullable History history, long index) {
        hasEpochs = history != null && history.epochs().lastId() != 0;
        if (history != null && history.clusterId().matches(clusterId)) {
            observe(history, index);
        }
    }

    private void observe(Response.History history, long index) {
        if (rollbacks.observe(history.epochs(), index)) {
            forgetLog();
        }
    }

    /** Returns whether every rollback is detected, with its extent. */
    synchronized boolean hasEpochs() {
        return hasEpochs;
    }

    /** Returns whether a rollback since this {@link #generation} has undone the operation with this timestamp. */
    synchronized boolean hasUndone(long stamp, long generation) {
        return rollbacks.hasUndone(stamp, generation);
    }

    synchronized long generation() {
        return rollbacks.count();
    }

    /** Like {@link #generation}, but does not wait for the reset that begins a generation. */
    long newestGeneration() {
        return rollbacks.count();
    }

    /** Runs an action unless this generation has ended, and never during a reset. Returns whether it did. */
    synchronized boolean runIfCurrent(long generation, Runnable action) {
        boolean isCurrent = generation == generation();
        if (isCurrent) {
            action.run();
        }
        return isCurrent;
    }
}
