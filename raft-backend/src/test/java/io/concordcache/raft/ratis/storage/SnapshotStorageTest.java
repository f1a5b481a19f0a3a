package io.concordcache.raft.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @TempDir
    private Path directory;

    /** Ratis looks the snapshot up for each log entry. */
    @Test
    void readsAnEmptyDirectoryOnce() throws Exception {
        try (RaftStorage files = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            files.initialize();
            SnapshotStorage storage = new SnapshotStorage();
            storage.init(files);
            assertThat(storage.getLatestSnapshot()).isNull();
            Path snapshots = files.getStorageDir().getStateMachineDir().toPath();
            Files.createDirectories(snapshots);
            Files.write(snapshots.resolve(SimpleStateMachineStorage.getSnapshotFileName(2, 7)), new byte[1]);
            assertThat(storage.getLatestSnapshot()).isNull();
            assertThat(storage.loadLatestSnapshot()).isNotNull();
            assertThat(storage.getLatestSnapshot().getIndex()).isEqualTo(7);
        }
    }
}
