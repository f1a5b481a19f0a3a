package io.concordcache.raft.wire;

import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;

/** Compares the logs that members report with the one that this node has seen, and records the rollbacks. Pure and thread-safe. */
public final class RollbackDetector {
    /** For each rollback, the timestamp of the last operation that it kept. */
    private final List<Long> keptStamps = new ArrayList<>();

    /** The size of that list, for readers that must not wait. */
    private volatile long count;

    private Epochs epochs = Epochs.NONE;
    private long index = -1;

    /** The newest epoch of the log that the last rollback ended; 0 for none. */
    private long abandonedId;

    /** Records that a log with these epochs has reached an index. Returns whether it has replaced entries that were seen before. */
    public synchronized boolean observe(Epochs reported, long reached) {
        boolean isRollback = epochs.differsAt(Math.min(index, reached), reported);
        if (isRollback) {
            record(epochs.lastSharedStamp(reported));
            abandonedId = epochs.lastId();
        }
        if (isRollback || reached > index) {
            epochs = reported;
            index = reached;
        }
        return isRollback;
    }

    /** Returns whether these are the epochs of a member that the last rollback has left behind. */
    public synchronized boolean isAbandoned(Epochs reported) {
        return abandonedId != 0 && reported.lastId() == abandonedId;
    }

    /** Records that a cluster with another id has replaced the known one. */
    public synchronized void onNewCluster() {
        record(Stamp.ZERO);
        epochs = Epochs.NONE;
        index = -1;
    }

    /** Records a rollback whose extent is unknown. If the log has epochs, {@link #observe} finds it. */
    public synchronized void onPossibleLoss() {
        record(Long.MAX_VALUE);
    }

    private void record(long keptStamp) {
        keptStamps.add(keptStamp);
        count = keptStamps.size();
    }

    public long count() {
        return count;
    }

    /** Returns whether an operation was undone that had been applied when {@link #count} had this value. */
    public synchronized boolean hasUndone(long stamp, long countBefore) {
        return keptStamps.stream().skip(countBefore).anyMatch(kept -> kept < stamp);
    }
}
