package io.concordcache.raft.settings;

import io.concordcache.raft.store.memory.MemoryLimit;

/**
 * The size limits that members and clients check before a write.
 *
 * @param keyBytes the largest marshalled key (default 64 KiB)
 * @param valueBytes the largest marshalled value (default 16 MiB)
 * @param logEntryBytes the largest log entry (default 3 MiB, below 4 MiB); larger commands are sent in chunks
 * @param memory the heap budget of the whole store
 */
public record SizeLimits(int keyBytes, int valueBytes, int logEntryBytes, MemoryLimit memory) {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    /** The size of a log entry without its commands. */
    private static final int ENTRY_OVERHEAD = KIB;

    public static final SizeLimits DEFAULT = new SizeLimits(64 * KIB, 16 * MIB, 3 * MIB);

    /** A larger command, such as a putAll, is rejected. */
    public static final int MAX_COMMAND_BYTES = 256 * MIB;

    public SizeLimits {
        if (keyBytes < 1 || valueBytes < 1) {
            throw new IllegalArgumentException(
                    "the limits of keys and values must be positive, not " + keyBytes + " and " + valueBytes);
        }
        if (logEntryBytes < 64 * KIB || logEntryBytes >= 4 * MIB) {
            throw new IllegalArgumentException(
                    "the limit of log entries must be from 64 KiB to below 4 MiB, not " + logEntryBytes);
        }
        if (keyBytes > logEntryBytes / 2) {
            throw new IllegalArgumentException("the limit of keys (" + keyBytes
                    + ") must be at most half of that of log entries (" + logEntryBytes + ")");
        }
    }

    /** Creates limits with the default memory budget. */
    public SizeLimits(int keyBytes, int valueBytes, int logEntryBytes) {
        this(keyBytes, valueBytes, logEntryBytes, MemoryLimit.AUTO);
    }

    /** Returns the size of the largest command that fits into one log entry. */
    public int commandBytes() {
        return logEntryBytes - ENTRY_OVERHEAD;
    }
}
