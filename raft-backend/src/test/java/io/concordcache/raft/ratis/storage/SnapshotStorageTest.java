package io.concordcache.raft.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @TempDir
    private Path directory;

    private final SnapshotStorage storage = new SnapshotStorage();
    private RaftStorage files;
    private Path snapshots;

    @BeforeEach
    void open() throws IOException {
        files = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        files.initialize();
        storage.init(files);
        snapshots = files.getStorageDir().getStateMachineDir().toPath();
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    private Path write(long index) throws IOException {
        Files.createDirectories(snapshots);
        return Files.write(snapshots.resolve(SimpleStateMachineStorage.getSnapshotFileName(2, index)), new byte[1]);
    }

    private void writeWithChecksums(long... indexes) throws IOException {
        for (long index : indexes) {
            var _ = SnapshotFile.saveChecksum(write(index));
        }
    }

    private String[] namesAfterCleanup(int retained) throws IOException {
        storage.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return retained;
            }
        });
        return snapshots.toFile().list();
    }

    /** Ratis looks the snapshot up for each log entry. */
    @Test
    void readsAnEmptyDirectoryOnce() throws Exception {
        assertThat(storage.getLatestSnapshot()).isNull();
        write(7);
        assertThat(storage.getLatestSnapshot()).isNull();
        assertThat(storage.loadLatestSnapshot()).isNotNull();
        assertThat(storage.getLatestSnapshot().getIndex()).isEqualTo(7);
    }

    /** Ratis sends it to followers until it learns of a newer one. */
    @Test
    void theLatestSnapshotIsKeptBesideAnUnannouncedOne() throws Exception {
        writeWithChecksums(3, 7);
        assertThat(storage.loadLatestSnapshot().getIndex()).isEqualTo(7);
        writeWithChecksums(9);

        assertThat(namesAfterCleanup(1))
                .containsExactlyInAnyOrder("snapshot.2_7", "snapshot.2_7.md5", "snapshot.2_9", "snapshot.2_9.md5");
    }

    @Test
    void aSnapshotWithoutAChecksumDoesNotCountAsRetained() throws Exception {
        writeWithChecksums(1, 3, 10);
        write(2);
        write(5);
        assertThat(storage.loadLatestSnapshot().getIndex()).isEqualTo(10);

        assertThat(namesAfterCleanup(2))
                .containsExactlyInAnyOrder(
                        "snapshot.2_3", "snapshot.2_3.md5", "snapshot.2_5", "snapshot.2_10", "snapshot.2_10.md5");
    }
}
