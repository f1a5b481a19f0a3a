package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the log before its snapshot a leader keeps for followers that are catching up. Without it, a
 * follower that takes longer for a snapshot than the leader takes between two never catches up. Thread-safe.
 */
public final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /** Covers the log between two snapshots of a small state. */
    private static final long BASE_BYTES = 256L << 20;

    /** Free space to leave, besides that for the next snapshot and the log up to it. */
    private static final long RESERVED_BYTES = 100L << 20;

    /** A follower's need for the entries after an index. */
    public interface Hold {
        /** Returns the last index that the follower has, or is receiving in a snapshot. Must not block. */
        long index();

        /** Returns the size of the leader's latest snapshot. */
        long snapshotBytes();
    }

    private final SegmentFiles files;
    private final @Nullable Path directory;
    private final LogMemoryBudget memory;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();

    LogRetention(SegmentFiles files, @Nullable Path directory, LogMemoryBudget memory) {
        this.files = files;
        this.directory = directory;
        this.memory = memory;
    }

    /** Keeps entries until the hold is released, or exceeds the limit. */
    public void add(Hold hold) {
        holds.add(hold);
    }

    /** Ends a hold. Its entries go with the next purge. */
    public void release(Hold hold) {
        holds.remove(hold);
    }

    /** Returns the index up to which to purge a log that has a snapshot at this one. Queries the file system. */
    long purgeableIndex(long snapshotIndex) {
        long purgeable = snapshotIndex;
        for (Hold hold : Set.copyOf(holds)) {
            long index = hold.index();
            long bytes = files.bytesBetween(index, snapshotIndex);
            if (bytes == 0 || bytes <= limit(hold.snapshotBytes(), bytes)) {
                purgeable = Math.min(purgeable, index);
            } else if (holds.remove(hold)) {
                LOG.warn(
                        "cannot keep {} MB of log for {}, which needs another snapshot: it is slower than the writes, or this member lacks the space",
                        bytes >> 20,
                        hold);
            }
        }
        return purgeable;
    }

    private long limit(long snapshotBytes, long heldBytes) {
        if (directory == null) {
            return 0;
        }
        try {
            FileStore disk = Files.getFileStore(directory);
            long limit = diskLimit(snapshotBytes, disk.getUsableSpace() + heldBytes);
            return disk.type().equals("tmpfs")
                    ? Math.min(limit, memoryLimit(snapshotBytes, memory.dataLimit()))
                    : limit;
        } catch (IOException e) {
            LOG.debug("the free space in {} is unknown", directory, e);
            return 0;
        }
    }

    /**
     * The snapshot may be as old as its size in log, and a follower that is faster than the writes misses less than its
     * size again during the transfer. The third share is for loading it.
     *
     * @param freeBytes the free space if no log were kept
     */
    static long diskLimit(long snapshotBytes, long freeBytes) {
        return Math.min(BASE_BYTES + 3 * snapshotBytes, freeBytes - 2 * snapshotBytes - RESERVED_BYTES);
    }

    /** Files in memory may take three times the data limit, of which this state needs three times its size. */
    static long memoryLimit(long snapshotBytes, long dataLimit) {
        return 3 * (dataLimit - snapshotBytes);
    }
}
