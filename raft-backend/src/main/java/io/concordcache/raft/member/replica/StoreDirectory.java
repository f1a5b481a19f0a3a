package io.concordcache.raft.member.replica;

import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.ratis.log.RetainedFiles;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's directory, locked against other processes. A temporary directory is deleted when the store closes or the
 * JVM exits; one left by a killed process is deleted by the next start. If a cleaner of temporary files deletes it
 * while in use, it is restored.
 */
public final class StoreDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
    private static final int CREATE_ATTEMPTS = 5;
    /** The files that a member overwrites or deletes, and whose names do not say that they are Concord's. */
    private static final List<String> RESERVED_NAMES = List.of("client-leases", "client-leases.tmp", "watched-caches");

    private static final String LOG_PREFIX = "log_";
    private static final String SNAPSHOT_PREFIX = "snapshot.";

    /** The sizes of Ratis' files, in bytes. */
    public record Sizes(long log, long snapshots) {}

    private final Path path;
    private final boolean temporary;
    private final @Nullable Thread removeAtExit;
    private final RetainedFiles retained;
    /** Null unless the directory is temporary. */
    private final @Nullable UserPrincipal owner;

    // Guarded by this.
    private final DirectoryLock lock;
    private boolean deleted;

    private StoreDirectory(Path path, DirectoryLock lock, boolean temporary, boolean removedAtExit) throws IOException {
        this.path = path;
        this.retained = temporary ? RetainedFiles.in(path) : RetainedFiles.none();
        this.owner = temporary ? Files.getOwner(path) : null;
        this.lock = lock;
        this.temporary = temporary;
        this.removeAtExit = removedAtExit ? new Thread(this::delete, "concord-remove-temporary") : null;
    }

    public Path path() {
        return path;
    }

    /** Recreates a temporary directory, its lock and its marker if they were deleted. */
    private synchronized void recreate() throws IOException {
        if (!temporary || deleted) {
            return;
        }
        PrivateFiles.createDirectory(path);
        // Other users may know the name by now, and can write to the parent.
        if (!TemporaryDirectories.isDirectoryOf(owner, path)) {
            throw new IOException(path + " was replaced by a link, or by a directory of another user");
        }
        lock.restore();
        TemporaryDirectories.mark(path);
    }

    /** Triggers a restart of the Raft server if some of its temporary files were deleted. Call periodically. */
    public void checkFiles() {
        try {
            recreate();
        } catch (IOException e) {
            LOG.debug("{} cannot be recreated yet", path, e);
        }
        retained.check();
    }

    /**
     * Restores the deleted temporary files of the previous Raft server, and returns where the next one retains its own.
     *
     * @throws StartException if they cannot be written
     */
    public RetainedFiles restoreFiles() {
        try {
            recreate();
            retained.restore();
            return retained;
        } catch (IOException e) {
            throw new StartException("the temporary directory " + path + " cannot be restored: " + reason(e), e);
        }
    }

    /** Opens an empty private file, which the operating system deletes when it is closed or the process ends. */
    FileChannel openScratchFile() throws IOException {
        recreate();
        Path file = path.resolve("concord.scratch-" + UUID.randomUUID());
        return FileChannel.open(
                file,
                Set.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE),
                PrivateFiles.fileAttributes(file));
    }

    /** Returns the current size of the log and the snapshots. */
    public Sizes sizes() {
        return sizes(path);
    }

    static Sizes sizes(Path path) {
        AtomicLong log = new AtomicLong();
        AtomicLong snapshots = new AtomicLong();
        try {
            Files.walkFileTree(path, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    String name = file.getFileName().toString();
                    if (name.startsWith(LOG_PREFIX)) {
                        log.addAndGet(attributes.size());
                    } else if (name.startsWith(SNAPSHOT_PREFIX)) {
                        snapshots.addAndGet(attributes.size());
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) {
                    return FileVisitResult.CONTINUE; // deleted meanwhile
                }
            });
        } catch (IOException e) {
            LOG.debug("cannot list {}", path, e);
        }
        return new Sizes(log.get(), snapshots.get());
    }

    /** Opens the directory of a durable store; creates a missing one with mode 0700. */
    public static StoreDirectory open(Path path) {
        try {
            PrivateFiles.createDirectory(path);
        } catch (FileAlreadyExistsException e) {
            throw new StartException("the directory " + path + " cannot be used: a file of that name exists", e);
        } catch (IOException e) {
            throw new StartException("the directory " + path + " cannot be created: " + reason(e), e);
        }
        refuseReservedNames(path);
        try {
            DirectoryLock lock = DirectoryLock.acquire(path);
            if (lock == null) {
                throw new StartException(
                        "the directory " + path + " is in use by another store (" + DirectoryLock.holder(path)
                                + "); give each store its own directory, or stop the other one first");
            }
            try {
                TemporaryDirectories.unmark(path);
                return new StoreDirectory(path, lock, false, false);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StartException("the directory " + path + " cannot be written: " + reason(e), e);
        }
    }

    /** A directory that no store has used cannot hold a store's files. */
    private static void refuseReservedNames(Path path) {
        if (Files.exists(path.resolve(DirectoryLock.FILE)) || Files.exists(path.resolve(ClusterSettings.MEMBER_FILE))) {
            return;
        }
        for (String name : RESERVED_NAMES) {
            if (Files.exists(path.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                throw new StartException("the directory " + path + " holds '" + name
                        + "', which Concord did not create but would overwrite; move it, or use another directory");
            }
        }
    }

    /**
     * Creates a directory for durability {@code memory} at the {@link TemporaryLocation}.
     *
     * @param inCluster whether the store still needs it during JVM shutdown, to transfer leadership and leave. If the
     *     application does not close the store, the next start on this machine removes the directory
     * @param dataLimit how many bytes of heap the data may take
     */
    public static StoreDirectory temporary(boolean inCluster, long dataLimit) {
        TemporaryLocation.candidates()
                .forEach(TemporaryDirectories::removeLeftovers); // first, because they take up space
        Path parent = TemporaryLocation.choose(dataLimit, inCluster);
        try {
            StoreDirectory directory = lockNew(parent, inCluster);
            if (directory.removeAtExit != null) {
                Runtime.getRuntime().addShutdownHook(directory.removeAtExit);
            }
            return directory;
        } catch (IOException e) {
            throw new StartException(
                    "cannot create a temporary directory in " + parent + ": " + reason(e)
                            + "; mount a writable volume there, or set java.io.tmpdir to one",
                    e);
        }
    }

    /** Retries, because a starting process of release 0.7.0 or older takes any unlocked directory of this name for a leftover. */
    private static StoreDirectory lockNew(Path parent, boolean inCluster) throws IOException {
        for (int attempt = 0; attempt < CREATE_ATTEMPTS; attempt++) {
            Path path = Files.createTempDirectory(parent, TemporaryDirectories.PREFIX);
            DirectoryLock lock = DirectoryLock.acquire(path);
            if (lock != null && Files.exists(path.resolve(DirectoryLock.FILE))) {
                try {
                    TemporaryDirectories.mark(path);
                    return new StoreDirectory(path, lock, true, !inCluster);
                } catch (IOException | RuntimeException e) {
                    lock.close();
                    throw e;
                }
            }
            if (lock != null) {
                lock.close();
            }
        }
        throw new IOException("other processes keep removing the new directories");
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }

    @Override
    public void close() {
        if (!temporary) {
            unlock();
            return;
        }
        delete();
        if (removeAtExit != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(removeAtExit);
            } catch (IllegalStateException e) {
                LOG.debug("the JVM is already shutting down", e);
            }
        }
    }

    private synchronized void delete() {
        deleted = true;
        retained.close();
        try {
            TemporaryDirectories.delete(path, owner);
        } catch (IOException e) {
            LOG.warn("the temporary directory {} cannot be removed: {}", path, reason(e));
        }
        unlock();
    }

    private synchronized void unlock() {
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("the lock of {} cannot be released: {}", path, reason(e));
        }
    }
}
