package io.concordcache.raft.store;

/**
 * The setting {@code memory.max}: a number of bytes, a share of the heap, or neither for the default.
 *
 * @param bytes 0 unless it is given in bytes
 * @param percent of the heap, from 1 to {@value #MAX_PERCENT}; 0 unless it is given as a share
 */
public record MemoryLimit(long bytes, int percent) {
    /** Follows the heap; the stores of a JVM that have it share one budget. */
    public static final MemoryLimit AUTO = new MemoryLimit(0, 0);

    /** The JVM itself needs the rest. */
    public static final int MAX_PERCENT = 90;

    public MemoryLimit {
        if (bytes < 0 || percent < 0 || percent > MAX_PERCENT || (bytes > 0 && percent > 0)) {
            throw new IllegalArgumentException("memory.max is a size, or 1 to " + MAX_PERCENT + " % of the heap, not "
                    + bytes + " bytes and " + percent + " %");
        }
    }

    /** A fixed size. */
    public static MemoryLimit ofBytes(long bytes) {
        return new MemoryLimit(bytes, 0);
    }

    /** A share of the heap. */
    public static MemoryLimit ofPercent(int percent) {
        return new MemoryLimit(0, percent);
    }
}
