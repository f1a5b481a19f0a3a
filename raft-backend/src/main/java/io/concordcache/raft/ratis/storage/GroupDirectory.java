package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.ratis.log.RetainedFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a Raft group. Adds the fsyncs that Ratis 3.3.0 omits: of directories, and of received snapshots.
 * Ratis installs a snapshot in three steps ({@code SnapshotManager.rename}): it renames {@code sm} to
 * {@code sm.tmp<time>}, renames the received directory to {@code sm}, and deletes the old one.
 */
public final class GroupDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDirectory.class);

    private final Path root;
    private final Path snapshots;
    private final Path received;
    private final Path current;
    private final RetainedFiles retained;
    private @Nullable SnapshotFile retainedSnapshot;

    public GroupDirectory(RaftStorageDirectory directory, RetainedFiles retained) {
        this.retained = retained;
        current = directory.getCurrentDir().toPath();
        root = directory.getRoot().toPath();
        snapshots = directory.getStateMachineDir().toPath();
        received = directory.getTmpDir().toPath();
    }

    /** Makes what Ratis created or found durable, before the member votes or appends. A new group becomes private to its owner. */
    public void prepare() throws IOException {
        if (Files.notExists(current.resolve(RaftConfigFileGuard.NAME))) {
            PrivateFiles.restrict(root);
        }
        Files.createDirectories(snapshots);
        deleteAll(snapshots, "*.tmp", null);
        deleteAll(received, "*", null);
        DurableFiles.syncTree(snapshots);
        DurableFiles.syncDirectory(current);
        DurableFiles.syncDirectory(root);
        DurableFiles.syncParent(root);
        List.of(root, current, snapshots).forEach(retained::retainDirectory);
        retainNewestSnapshot();
    }

    /**
     * Deletes the remains of earlier transfers. Ratis receives each in its own directory, and never removes an aborted
     * one.
     */
    public void transferStarted(String requestId) {
        deleteAll(received, "*", "snapshot-" + requestId);
    }

    private static void deleteAll(Path directory, String glob, @Nullable String except) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            for (Path leftover : found) {
                if (!String.valueOf(leftover.getFileName()).equals(except)) {
                    Directories.delete(leftover);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot delete an incomplete snapshot in {}: {}", directory, e.toString());
        }
    }

    private void retainNewestSnapshot() throws IOException {
        SnapshotFile newest = SnapshotFile.toLoad(snapshots);
        if (newest != null) {
            retain(newest);
        }
    }

    /** Retains this snapshot in place of an older one. Call before the log up to it is purged. */
    public synchronized void retain(SnapshotFile snapshot) throws IOException {
        SnapshotFile previous = retainedSnapshot;
        if (previous != null && previous.index() >= snapshot.index()) {
            return;
        }
        retained.retain(snapshot.file());
        if (Files.exists(SnapshotFile.checksumFile(snapshot.file()))) {
            retained.retain(SnapshotFile.checksumFile(snapshot.file()));
        }
        retainedSnapshot = snapshot;
        if (previous != null) {
            retained.release(previous.file());
            retained.release(SnapshotFile.checksumFile(previous.file()));
        }
    }

    /** Call after the last chunk of the leader's snapshot, before it replaces the local snapshots. */
    public void syncReceivedSnapshot() throws IOException {
        if (Files.isDirectory(received)) {
            try (Stream<Path> tree = Files.walk(received)) {
                tree.forEach(PrivateFiles::restrict);
            }
            DurableFiles.syncTree(received);
        }
    }

    /** Call after the leader's snapshot has replaced the local ones, before the log is purged. */
    public void syncInstalledSnapshot() throws IOException {
        retainNewestSnapshot();
        DurableFiles.syncDirectory(snapshots); // fails if they were deleted, and then the log stays
        DurableFiles.syncDirectory(root);
    }

    /** Restores the old snapshots if the process crashed between the two renames. The log still continues from them. */
    static void undoInterruptedInstall(Path group) throws IOException {
        Path snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        Path moved = Files.exists(snapshots) ? null : newestMoved(group);
        if (moved != null) {
            LOG.warn("the installation of a snapshot in {} was interrupted; the previous snapshot is used", group);
            DurableFiles.move(moved, snapshots);
        }
    }

    private static @Nullable Path newestMoved(Path group) throws IOException {
        Path newest = null;
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(group, RaftStorageDirectory.STATE_MACHINE_DIR_NAME + ".tmp*")) {
            for (Path moved : found) {
                if (newest == null || moved.compareTo(newest) > 0) {
                    newest = moved;
                }
            }
        }
        return newest;
    }
}
