package io.concordcache.raft.member.replica;

import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.ratis.storage.Directories;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks and deletes the directories of durability {@code memory}, including those that killed processes left. A name proves
 * nothing, so only a directory with a marker counts as a leftover. The marker repeats the directory's name, and is therefore not valid
 * in a copy.
 */
final class TemporaryDirectories {
    static final String PREFIX = "concord-memory-";

    private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectories.class);

    private TemporaryDirectories() {}

    private static Path marker(Path directory) throws IOException {
        return directory.resolve(directory.toRealPath().getFileName() + ".temporary");
    }

    /** Allows a later process to delete this directory. The caller has created it, and holds its lock. */
    static void mark(Path directory) throws IOException {
        var _ = PrivateFiles.createIfMissing(marker(directory));
    }

    /** Keeps a leftover that a durable store takes over from being deleted. The caller holds its lock. */
    static void unmark(Path directory) throws IOException {
        if (String.valueOf(directory.toRealPath().getFileName()).startsWith(PREFIX)) {
            Files.deleteIfExists(marker(directory));
        }
    }

    private static boolean isMarked(Path directory) {
        try {
            return Files.exists(marker(directory));
        } catch (IOException e) {
            return false; // deleted meanwhile
        }
    }

    /** Deletes this user's temporary directories that no store has locked. */
    static void removeLeftovers(Path parent) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, PREFIX + "*")) {
            UserPrincipal user = null;
            for (Path leftover : found) {
                if (isMarked(leftover)) {
                    if (user == null) {
                        user = ownerOfNewFiles(parent);
                    }
                    if (isDirectoryOf(user, leftover)) {
                        removeUnlessLocked(leftover, user);
                    }
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot look for leftovers in {}", parent, e);
        }
    }

    /** Creates no lock file: the directory may have been deleted or replaced since it was found. */
    private static void removeUnlessLocked(Path leftover, UserPrincipal user) {
        try (DirectoryLock held = DirectoryLock.acquireExisting(leftover)) {
            if (held != null && isMarked(leftover)) {
                LOG.info("removing {}, which a terminated process left behind", leftover);
                delete(leftover, user);
            }
        } catch (IOException e) {
            LOG.debug("cannot remove {}", leftover, e);
        }
    }

    /** Creates an empty file to find out, because a process in a container may have no user name to look up. */
    private static UserPrincipal ownerOfNewFiles(Path parent) throws IOException {
        Path file;
        try {
            file = Files.createTempFile(parent, "concord-owner-", null);
        } catch (IOException e) {
            // The leftovers may have filled the file system.
            Path process = Path.of("/proc/self");
            return Files.exists(process)
                    ? Files.getOwner(process)
                    : parent.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName(System.getProperty("user.name", ""));
        }
        try {
            return Files.getOwner(file);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Returns false for a link, and for a directory that has been deleted. */
    static boolean isDirectoryOf(@Nullable UserPrincipal user, Path path) throws IOException {
        try {
            return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Deletes the marker and the lock file last, so that the next start completes a deletion that a crash has interrupted. Does not
     * enter a directory of another user, who could replace its subdirectories with links during the deletion.
     */
    static void delete(Path directory, @Nullable UserPrincipal user) throws IOException {
        if (!isDirectoryOf(user, directory)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            Path marker = marker(directory);
            for (Path child : children) {
                if (!child.equals(marker) && !child.endsWith(DirectoryLock.FILE)) {
                    Directories.delete(child);
                }
            }
            Files.deleteIfExists(marker);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted meanwhile", directory, e);
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        Directories.delete(directory);
    }
}
