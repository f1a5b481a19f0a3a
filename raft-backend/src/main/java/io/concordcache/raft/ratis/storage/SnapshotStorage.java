package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.commit.StoreThreads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' snapshot storage, extended to remember that there is no snapshot. Ratis 3.3.0 otherwise lists the directory on
 * each lookup until there is one, and it makes a lookup for each log entry.
 */
public final class SnapshotStorage extends SimpleStateMachineStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStorage.class);

    private final ThreadFactory threads = StoreThreads.daemon("concord-purge");

    /** Whether the last listing found no snapshot. */
    private volatile boolean isEmpty;

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return isEmpty ? null : super.getLatestSnapshot();
    }

    /** Lists the directory. */
    @Override
    public @Nullable SingleFileSnapshotInfo loadLatestSnapshot() {
        SingleFileSnapshotInfo found = super.loadLatestSnapshot();
        isEmpty = found == null;
        return found;
    }

    /**
     * Counts the retained snapshots from the latest one that Ratis knows, which it sends to followers. Ratis 3.3.0 counts from the newest
     * file, which may not be announced yet.
     *
     * <p>A file system frees a file's blocks when its last handle is closed, which takes seconds for gigabytes. Ratis' thread, which
     * completes writes, therefore only removes the names.
     */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        SingleFileSnapshotInfo latest = getLatestSnapshot();
        if (latest == null) {
            return; // a single node with durability memory has none, and its directory may have been deleted
        }
        List<SnapshotFile> older = SnapshotFile.list(latest.getFile().getPath().resolveSibling("")).stream()
                .filter(snapshot -> snapshot.index() < latest.getIndex())
                .sorted(Comparator.comparingLong(SnapshotFile::index).reversed())
                .toList();
        int retained = 1;
        List<FileChannel> handles = new ArrayList<>();
        try {
            for (SnapshotFile snapshot : older) {
                Path checksum = SnapshotFile.checksumFile(snapshot.file());
                if (retained < policy.getNumSnapshotsRetained()) {
                    retained += Files.exists(checksum) ? 1 : 0;
                } else {
                    hold(snapshot.file(), handles);
                    FileUtils.deletePathQuietly(checksum);
                    FileUtils.deletePathQuietly(snapshot.file());
                }
            }
        } finally {
            if (!handles.isEmpty()) {
                threads.newThread(() -> handles.forEach(handle -> IOUtils.cleanup(LOG, handle)))
                        .start();
            }
        }
    }

    private static void hold(Path file, List<FileChannel> handles) {
        try {
            handles.add(FileChannel.open(file));
        } catch (IOException e) {
            LOG.debug("{} cannot be opened", file, e);
        }
    }

    /** Records a new latest snapshot; accepts null for none. */
    @Override
    public @Nullable SingleFileSnapshotInfo updateLatestSnapshot(@Nullable SingleFileSnapshotInfo info) {
        SingleFileSnapshotInfo latest = super.updateLatestSnapshot(info);
        if (latest != null) {
            isEmpty = false;
        }
        return latest;
    }
}
