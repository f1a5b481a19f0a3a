package io.concordcache.raft.member.replica;

import com.sun.management.OperatingSystemMXBean;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.store.memory.JvmHeap;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Chooses where a member with durability {@code memory} keeps its files. Files in shared memory count against a
 * container's memory limit, so it is used only if the files of a full store fit there, or if a single node has no other place.
 */
final class TemporaryLocation {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final long MIN_SHARED_MEMORY = 512L << 20;

    /** The last snapshot, the log after it, and the next snapshot. */
    private static final int COPIES_IN_CLUSTER = 3;

    /** The log grows by {@code snapshot.bytes} between two checks, and while a snapshot is written. */
    private static final long EXTRA_LOG_BYTES = 100L << 20;

    /** Metaspace, code, stacks and direct buffers. */
    private static final long JVM_NATIVE_BYTES = 192L << 20;

    /**
     * The available space, in bytes.
     *
     * @param sharedFree free space in shared memory, 0 if it cannot be used
     * @param memoryBesideJvm the container's or machine's memory that the JVM does not use
     * @param diskFree free space in the temporary directory, 0 if that is in memory too or cannot be used
     */
    record AvailableSpace(long sharedFree, long memoryBesideJvm, long diskFree) {
        /** If neither has enough space, prefers the larger. */
        boolean prefersSharedMemory(long neededBytes) {
            return sharedFree >= MIN_SHARED_MEMORY
                    && Math.min(sharedFree, Math.max(0, memoryBesideJvm)) >= Math.min(neededBytes, diskFree);
        }
    }

    private TemporaryLocation() {}

    /**
     * Returns the maximum size of the files for a given data limit. A single node writes only the copy for a backup.
     */
    static long neededBytes(long dataLimit, boolean inCluster) {
        return inCluster ? COPIES_IN_CLUSTER * dataLimit + EXTRA_LOG_BYTES : dataLimit;
    }

    /** Returns the parent directory for a store with this data limit. */
    static Path choose(long dataLimit, boolean inCluster) {
        Path disk = temporaryDirectory();
        // Apart from backups, a single node writes only a few kilobytes.
        if (!inCluster
                && freeBytes(disk) < StartupChecks.MIN_FREE_BYTES
                && freeBytes(SHARED_MEMORY) >= StartupChecks.MIN_FREE_BYTES) {
            return SHARED_MEMORY;
        }
        AvailableSpace room = new AvailableSpace(
                freeBytes(SHARED_MEMORY),
                memoryLimit() - JvmHeap.maxBytes() - JVM_NATIVE_BYTES,
                isInMemory(disk) ? 0 : freeBytes(disk));
        return room.prefersSharedMemory(neededBytes(dataLimit, inCluster)) ? SHARED_MEMORY : disk;
    }

    /** Returns the directories where an earlier member may have kept its files. */
    static List<Path> candidates() {
        return List.of(SHARED_MEMORY, temporaryDirectory());
    }

    private static Path temporaryDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    private static long freeBytes(Path directory) {
        try {
            return Files.isWritable(directory) ? Files.getFileStore(directory).getUsableSpace() : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    private static boolean isInMemory(Path directory) {
        try {
            FileStore store = Files.getFileStore(directory);
            return store.type().equals("tmpfs");
        } catch (IOException e) {
            return false;
        }
    }

    /** The JDK reports the limit of the cgroup if there is one, and else the memory of the machine. */
    private static long memoryLimit() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : Long.MAX_VALUE;
        } catch (RuntimeException
                | LinkageError e) { // no module jdk.management, or cgroup files that the JDK cannot read
            return Long.MAX_VALUE;
        }
    }
}
