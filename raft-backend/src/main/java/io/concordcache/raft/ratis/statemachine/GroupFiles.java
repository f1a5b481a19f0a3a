package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.ratis.log.RetainedFiles;
import io.concordcache.raft.ratis.storage.GroupDirectory;
import io.concordcache.raft.ratis.storage.RaftConfigFileGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the group's directory and configuration file consistent with the snapshots. For a log without files it is
 * never opened, and does nothing.
 */
final class GroupFiles {
    private volatile @Nullable GroupDirectory directory;
    private volatile @Nullable RaftConfigFileGuard configuration;

    /** Call before the snapshot is loaded. */
    void open(RaftStorage storage, RetainedFiles retained, SnapshotTaker snapshots) throws IOException {
        GroupDirectory opened = new GroupDirectory(storage.getStorageDir(), retained);
        opened.prepare();
        snapshots.writeTo(opened);
        directory = opened;
    }

    /** Call after the snapshot is loaded. */
    void guardConfiguration(RaftStorage storage, RetainedFiles retained, long snapshotIndex) throws IOException {
        RaftConfigFileGuard guard =
                new RaftConfigFileGuard(storage.getStorageDir().getCurrentDir().toPath(), retained);
        guard.started(snapshotIndex);
        configuration = guard;
    }

    void transferStarted(String requestId) {
        GroupDirectory opened = directory;
        if (opened != null) {
            opened.transferStarted(requestId);
        }
    }

    void syncReceivedSnapshot() {
        GroupDirectory opened = directory;
        if (opened != null) {
            try {
                opened.syncReceivedSnapshot();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void syncInstalledSnapshot() throws IOException {
        GroupDirectory opened = directory;
        if (opened != null) {
            opened.syncInstalledSnapshot();
        }
    }

    void replacingSnapshot() {
        RaftConfigFileGuard guard = configuration;
        if (guard != null) {
            guard.replacing();
        }
    }

    void snapshotReplaced(long index) {
        RaftConfigFileGuard guard = configuration;
        if (guard != null) {
            guard.replaced(index);
        }
    }

    void configurationChanged(long term, long index, RaftConfigurationProto committed) {
        RaftConfigFileGuard guard = configuration;
        if (guard != null) {
            guard.changed(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(committed)
                    .build());
        }
    }

    /** Returns how far the log may be purged after a snapshot at this index. */
    long purgeableIndex(long snapshotIndex) {
        RaftConfigFileGuard guard = configuration;
        return guard == null ? snapshotIndex : guard.purgeableIndex(snapshotIndex);
    }
}
