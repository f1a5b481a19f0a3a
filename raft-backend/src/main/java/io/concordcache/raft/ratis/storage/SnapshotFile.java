package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.files.DurableFiles;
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
import org.slf4j.LoggerFactory;

/**
 * A snapshot file in a group's directory. Ratis keeps an MD5 file next to it.
 *
 * @param index the snapshot's last index according to the file name; the content is not verified
 */
public record SnapshotFile(Path file, long index) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);

    public static @Nullable SnapshotFile newest(List<SnapshotFile> all) {
        return all.stream().max(Comparator.comparingLong(SnapshotFile::index)).orElse(null);
    }

    /** Returns the snapshot that Ratis 3.3.0 loads: the newest one with an MD5 file or, if none has one, the newest. */
    static @Nullable SnapshotFile toLoad(Path snapshots) throws IOException {
        List<SnapshotFile> all = list(snapshots);
        List<SnapshotFile> complete = all.stream()
                .filter(snapshot -> Files.exists(checksumFile(snapshot.file)))
                .toList();
        return newest(complete.isEmpty() ? all : complete);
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
            var _ = SnapshotCodec.verify(file, clusterName).sum((key, entry) -> 0);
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
     * Recreates the missing and unreadable MD5 files of intact snapshots, which a crash or a failing disk can leave. Ratis 3.3.0
     * ({@code SimpleStateMachineStorage.findLatestSnapshot}) skips a snapshot without one, and finds no snapshot at all if one is
     * unreadable. This is safe because snapshots have checksums of their own.
     */
    static void repairChecksums(Path directory, String clusterName) throws IOException {
        for (SnapshotFile snapshot : list(directory)) {
            Path file = snapshot.file;
            if (!hasReadableChecksum(file)) {
                LOG.warn(
                        "the checksum file of {} is missing or unreadable; recreating it if the snapshot is intact",
                        file);
                Files.deleteIfExists(checksumFile(file));
                if (isIntact(file, clusterName)) {
                    var _ = saveChecksum(file);
                }
            }
        }
    }

    private static boolean hasReadableChecksum(Path snapshot) {
        try {
            return MD5FileUtil.readStoredMd5ForFile(snapshot.toFile()) != null;
        } catch (IOException e) {
            LOG.debug("the checksum file of {} is unreadable", snapshot, e);
            return false;
        }
    }
}
