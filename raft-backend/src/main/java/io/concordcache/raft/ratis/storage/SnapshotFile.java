package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.log.DurableFiles;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A snapshot file in a group's directory. Ratis keeps an MD5 file next to it.
 *
 * @param index the snapshot's last index according to the file name; the content is not verified
 */
public record SnapshotFile(Path file, long index) {
    private static final Logger LOG = Log.of(SnapshotFile.class);

    public static @Nullable SnapshotFile newest(List<SnapshotFile> all) {
        return all.stream().max(Comparator.comparingLong(SnapshotFile::index)).orElse(null);
    }

    public static List<SnapshotFile> list(Path snapshots) throws IOException {
        List<SnapshotFile> all = new ArrayList<>();
        if (Files.isDirectory(snapshots)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots, "snapshot.*")) {
                for (Path file : files) {
                    Matcher name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(String.valueOf(file.getFileName()));
                    if (name.matches()) {
                        all.add(new SnapshotFile(file, Long.parseLong(name.group(2))));
                    }
                }
            }
        }
        return all;
    }

    static boolean isIntact(Path file, String clusterName) throws IOException {
        try {
            var unused = SnapshotCodec.verify(file, clusterName).sum((key, entry) -> 0);
            return true;
        } catch (CorruptDataException e) {
            LOG.debug("{}", e.getMessage());
            return false;
        }
    }

    /**
     * Writes the snapshot's MD5 file. On failure it deletes the partial file, which would hide all snapshots; see
     * {@link #repairChecksums}.
     */
    public static MD5Hash saveChecksum(Path snapshot) throws IOException {
        MD5Hash sum = MD5FileUtil.computeMd5ForFile(snapshot.toFile());
        try {
            MD5FileUtil.saveMD5File(snapshot.toFile(), sum);
        } catch (IOException e) {
            Files.deleteIfExists(checksumFile(snapshot));
            throw e;
        }
        DurableFiles.syncParent(snapshot); // Ratis prefers an older snapshot to one without a checksum
        return sum;
    }

    static Path checksumFile(Path snapshot) {
        return snapshot.resolveSibling(snapshot.getFileName() + MD5FileUtil.MD5_SUFFIX);
    }

    /**
     * Recreates unreadable MD5 files, which a failing disk can leave. If there is one, Ratis 3.3.0
     * ({@code SimpleStateMachineStorage.findLatestSnapshot}) finds no snapshot at all, and a purged log is useless
     * without one. This is safe because snapshots have checksums of their own.
     */
    static void repairChecksums(Path directory, String clusterName) throws IOException {
        for (SnapshotFile snapshot : list(directory)) {
            Path file = snapshot.file;
            try {
                var unused = MD5FileUtil.readStoredMd5ForFile(file.toFile());
            } catch (IOException e) {
                LOG.warn("{}; recreating the checksum file if the snapshot is intact", e.getMessage());
                Files.delete(checksumFile(file));
                if (isIntact(file, clusterName)) {
                    var unused = saveChecksum(file);
                }
            }
        }
    }
}
