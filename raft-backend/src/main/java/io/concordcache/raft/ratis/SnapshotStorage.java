package io.concordcache.raft.ratis;

import java.io.IOException;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that are there. That of Ratis 3.3.0 reads the directory with each question until there is one, and Ratis asks with
 * each entry of the log.
 */
final class SnapshotStorage extends SimpleStateMachineStorage {
    /** Whether the directory was read, and had none. */
    private volatile boolean isEmpty;

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return isEmpty ? null : super.getLatestSnapshot();
    }

    /** Reads the directory. */
    @Override
    public @Nullable SingleFileSnapshotInfo loadLatestSnapshot() {
        SingleFileSnapshotInfo found = super.loadLatestSnapshot();
        isEmpty = found == null;
        return found;
    }

    /** A single node with durability {@code memory} has none, and a cleaner of temporary files may have deleted the directory. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        if (!isEmpty) {
            super.cleanupOldSnapshots(policy);
        }
    }

    /** There is this one now, null for none. */
    @Override
    public @Nullable SingleFileSnapshotInfo updateLatestSnapshot(@Nullable SingleFileSnapshotInfo info) {
        SingleFileSnapshotInfo latest = super.updateLatestSnapshot(info);
        if (latest != null) {
            isEmpty = false;
        }
        return latest;
    }
}
