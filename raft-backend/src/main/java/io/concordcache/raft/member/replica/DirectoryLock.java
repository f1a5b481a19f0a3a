package io.concordcache.raft.member.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lock on a store's directory, against other processes and other stores in this JVM. Not thread-safe. */
final class DirectoryLock implements AutoCloseable {
    static final String FILE = "concord.lock";

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);
    private static final String HELD = "io.concordcache.held.";

    private final Path directory;
    /** The system property that marks the directory as locked within this JVM. */
    private final String held;

    private FileChannel file;

    private DirectoryLock(Path directory, String held, FileChannel file) {
        this.directory = directory;
        this.held = held;
        this.file = file;
    }

    /** Locks the directory, and writes the process id for the error message of a second store. Returns null if it is locked. */
    static @Nullable DirectoryLock acquire(Path directory) throws IOException {
        DirectoryLock lock = lock(directory, StandardOpenOption.CREATE);
        if (lock != null) {
            try {
                lock.file.truncate(0);
                lock.file.write(ByteBuffer.wrap(thisProcess().getBytes(StandardCharsets.UTF_8)));
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        }
        return lock;
    }

    /** As {@link #acquire}, but neither creates nor writes the lock file. */
    static @Nullable DirectoryLock acquireExisting(Path directory) throws IOException {
        return lock(directory, LinkOption.NOFOLLOW_LINKS);
    }

    /** Creates and locks the lock file again if it was deleted. */
    void restore() throws IOException {
        if (Files.notExists(directory.resolve(FILE))) {
            file.close();
            FileChannel locked = lockFile(directory, StandardOpenOption.CREATE);
            if (locked == null) {
                throw new IOException(directory + " was locked by another process");
            }
            file = locked;
        }
    }

    /**
     * Locks the directory; returns null if it is already locked. Does not even open a lock file that this JVM holds:
     * closing it would release the lock (POSIX), and another process could take or remove the directory.
     *
     * @param option how to open the lock file, besides for reading and writing
     */
    private static @Nullable DirectoryLock lock(Path directory, OpenOption option) throws IOException {
        String held = held(directory);
        if (System.getProperties().putIfAbsent(held, "yes") != null) {
            return null;
        }
        FileChannel channel = null;
        try {
            channel = lockFile(directory, option);
            return channel == null ? null : new DirectoryLock(directory, held, channel);
        } finally {
            if (channel == null) {
                var _ = System.getProperties().remove(held);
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
        FileChannel channel =
                FileChannel.open(directory.resolve(FILE), option, StandardOpenOption.WRITE, StandardOpenOption.READ);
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

    /** Names the process that has locked the directory. */
    static String holder(Path directory) {
        try {
            if (System.getProperty(held(directory)) != null) {
                return thisProcess();
            }
            String recorded = Files.readString(directory.resolve(FILE));
            return recorded.isEmpty() ? "a process" : recorded;
        } catch (IOException e) {
            return "a process";
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            var _ = System.getProperties().remove(held);
        }
    }
}
