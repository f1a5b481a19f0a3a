package io.concordcache.raft.store.memory;

/**
 * The setting {@code memory.max}: a number of bytes, a percentage of the heap, or neither for the default.
 *
 * @param bytes the limit in bytes; 0 if it is not given in bytes
 * @param percent the limit in percent of the heap, from 1 to {@value #MAX_PERCENT}; 0 if it is not given as a
 *     percentage
 */
public record MemoryLimit(long bytes, int percent) {
    /** The default: derived from the heap size, and shared by all stores in the JVM that use it. */
    public static final MemoryLimit AUTO = new MemoryLimit(0, 0);

    /** The highest percentage allowed; the JVM itself needs the rest. */
    public static final int MAX_PERCENT = 90;

    public MemoryLimit {
        if (bytes < 0 || percent < 0 || percent > MAX_PERCENT || (bytes > 0 && percent > 0)) {
            throw new IllegalArgumentException("memory.max must be a size, or 1 to " + MAX_PERCENT
                    + " % of the heap, not " + bytes + " bytes and " + percent + " %");
        }
    }

    /** Returns a limit in bytes. */
    public static MemoryLimit ofBytes(long bytes) {
        return new MemoryLimit(bytes, 0);
    }

    /** Returns a limit in percent of the heap. */
    public static MemoryLimit ofPercent(int percent) {
        return new MemoryLimit(0, percent);
    }
}
