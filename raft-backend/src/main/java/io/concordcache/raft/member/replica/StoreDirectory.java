package io.concordcache.raft.member.replica;

import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.log.RetainedFiles;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member's directory, locked against other processes. A temporary directory is deleted when the store closes or the
 * JVM exits; one left by a killed process is deleted by the next start. If a cleaner of temporary files deletes it
 * while in use, it is restored.
 */
public final class StoreDirectory implements AutoCloseable {
    private static final Logger LOG = Log.of(StoreDirectory.class);
    private static final String HELD = "io.concordcache.held.";
    private static final String LOCK_FILE = "concord.lock";
    private static final int CREATE_ATTEMPTS = 5;
    private static final String TEMPORARY_PREFIX = "concord-memory-";
    /** The JDK appends a random 64-bit number. A user may have given a similar name to a durable store's directory. */
    private static final Pattern TEMPORARY_NAME = Pattern.compile(TEMPORARY_PREFIX + "[0-9]{10,20}");

    private static final String COPY_PREFIX = "copy-";
    private static final String COPY_SUFFIX = ".tmp";
    private static final String LOG_PREFIX = "log_";
    private static final String SNAPSHOT_PREFIX = "snapshot.";

    /**
     * The lock on a directory.
     *
     * @param held the system property that marks the directory as locked within this JVM
     */
    private record Lock(String held, FileChannel file) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            try {
                file.close();
            } finally {
                var unused = System.getProperties().remove(held);
            }
        }
    }

    /** The sizes of Ratis' files, in bytes. */
    public record Sizes(long log, long snapshots) {}

    private final Path path;
    private final boolean temporary;
    private final @Nullable Thread removeAtExit;
    private final RetainedFiles retained;
    /** Null unless the directory is temporary. */
    private final @Nullable UserPrincipal owner;

    // Guarded by this.
    private Lock lock;
    private boolean deleted;

    private StoreDirectory(Path path, Lock lock, boolean temporary, boolean removedAtExit) throws IOException {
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

    /** Recreates a temporary directory and its lock if they were deleted. */
    private synchronized void recreate() throws IOException {
        if (!temporary || deleted) {
            return;
        }
        PrivateFiles.createDirectory(path);
        // Other users may know the name by now, and can write to the parent.
        if (!isDirectoryOf(owner, path)) {
            throw new IOException(path + " was replaced by a link, or by a directory of another user");
        }
        if (Files.notExists(path.resolve(LOCK_FILE))) {
            lock.file().close();
            FileChannel locked = lockFile(path, StandardOpenOption.CREATE);
            if (locked == null) {
                throw new IOException(path + " was locked by another process");
            }
            lock = new Lock(lock.held(), locked);
        }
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

    /** Creates an empty private file for a copy of the state. The caller deletes it. */
    Path createCopyFile() throws IOException {
        recreate();
        return Files.createTempFile(path, COPY_PREFIX, COPY_SUFFIX);
    }

    /** Deletes the copies that a killed process left. */
    private static void deleteCopyFiles(Path directory) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, COPY_PREFIX + "*" + COPY_SUFFIX)) {
            for (Path leftover : found) {
                Files.delete(leftover);
            }
        }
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
        try {
            Lock lock = lockAndRecordHolder(path);
            if (lock == null) {
                throw new StartException("the directory " + path + " is in use by another store (" + holder(path)
                        + "); give each store its own directory, or stop the other one first");
            }
            try {
                deleteCopyFiles(path);
                return new StoreDirectory(path, lock, false, false);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StartException("the directory " + path + " cannot be written: " + reason(e), e);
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
        TemporaryLocation.candidates().forEach(StoreDirectory::removeLeftovers); // first, because they take up space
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

    /**
     * Retries, because another starting process may mistake the directory for a leftover before its new lock file is
     * locked.
     */
    private static StoreDirectory lockNew(Path parent, boolean inCluster) throws IOException {
        for (int attempt = 0; attempt < CREATE_ATTEMPTS; attempt++) {
            Path path = Files.createTempDirectory(parent, TEMPORARY_PREFIX);
            Lock lock = lockAndRecordHolder(path);
            if (lock != null && Files.exists(path.resolve(LOCK_FILE))) {
                return new StoreDirectory(path, lock, true, !inCluster);
            }
            if (lock != null) {
                lock.close();
            }
        }
        throw new IOException("other processes keep removing the new directories");
    }

    private static void removeLeftovers(Path parent) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, TEMPORARY_PREFIX + "*")) {
            UserPrincipal user = null;
            for (Path leftover : found) {
                // A directory without a lock file is being created by another process.
                if (TEMPORARY_NAME
                                .matcher(String.valueOf(leftover.getFileName()))
                                .matches()
                        && Files.exists(leftover.resolve(LOCK_FILE))) {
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
    private static boolean isDirectoryOf(@Nullable UserPrincipal user, Path path) throws IOException {
        try {
            return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Deletes the lock file last, so that the next start completes a deletion that a crash has interrupted. Does not
     * enter a directory of another user, who could replace its subdirectories with links during the deletion.
     */
    private static void deleteTemporary(Path directory, @Nullable UserPrincipal user) throws IOException {
        if (!isDirectoryOf(user, directory)) {
            Files.deleteIfExists(directory);
            return;
        }
        try (DirectoryStream<Path> children =
                Files.newDirectoryStream(directory, child -> !child.endsWith(LOCK_FILE))) {
            for (Path child : children) {
                Directories.delete(child);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted meanwhile", directory, e);
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        Directories.delete(directory);
    }

    /** Creates no lock file: the directory may have been deleted or replaced since it was found. */
    private static void removeUnlessLocked(Path leftover, UserPrincipal user) {
        try (Lock held = lock(leftover, LinkOption.NOFOLLOW_LINKS)) {
            if (held != null) {
                LOG.info("removing {}, which a terminated process left behind", leftover);
                deleteTemporary(leftover, user);
            }
        } catch (IOException e) {
            LOG.debug("cannot remove {}", leftover, e);
        }
    }

    /** Locks the directory, and writes the process id for the error message of a second store. */
    private static @Nullable Lock lockAndRecordHolder(Path directory) throws IOException {
        Lock lock = lock(directory, StandardOpenOption.CREATE);
        if (lock != null) {
            try {
                lock.file().truncate(0);
                lock.file().write(ByteBuffer.wrap(thisProcess().getBytes(StandardCharsets.UTF_8)));
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        }
        return lock;
    }

    /**
     * Locks the directory; returns null if it is already locked. Does not even open a lock file that this JVM holds:
     * closing it would release the lock (POSIX), and another process could take or remove the directory.
     *
     * @param option how to open the lock file, besides for reading and writing
     */
    private static @Nullable Lock lock(Path directory, OpenOption option) throws IOException {
        String held = held(directory);
        if (System.getProperties().putIfAbsent(held, "yes") != null) {
            return null;
        }
        FileChannel channel = null;
        try {
            channel = lockFile(directory, option);
            return channel == null ? null : new Lock(held, channel);
        } finally {
            if (channel == null) {
                var unused = System.getProperties().remove(held);
            }
        }
    }

    /**
     * Returns the system property that marks the directory as locked. A static field would not do, since several class
     * loaders may load this class.
     */
    private static String held(Path directory) throws IOException {
        return HELD + directory.toRealPath();
    }

    /** Writes nothing, so that it also succeeds on a full disk. */
    private static @Nullable FileChannel lockFile(Path directory, OpenOption option) throws IOException {
        FileChannel channel = FileChannel.open(
                directory.resolve(LOCK_FILE), option, StandardOpenOption.WRITE, StandardOpenOption.READ);
        boolean isLocked = false;
        try {
            isLocked = channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            LOG.debug("{} is locked by an older release in this process", directory);
        } finally {
            if (!isLocked) {
                channel.close();
            }
        }
        return isLocked ? channel : null;
    }

    private static String thisProcess() {
        return "process " + ProcessHandle.current().pid();
    }

    private static String holder(Path directory) {
        try {
            if (System.getProperty(held(directory)) != null) {
                return thisProcess();
            }
            String recorded = Files.readString(directory.resolve(LOCK_FILE));
            return recorded.isEmpty() ? "a process" : recorded;
        } catch (IOException e) {
            return "a process";
        }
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
            deleteTemporary(path, owner);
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
