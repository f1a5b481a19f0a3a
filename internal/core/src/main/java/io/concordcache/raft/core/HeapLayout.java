package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;

/**
 * How a JVM lays objects out, for estimates of heap use. Estimates are local to a member: they never affect how the log is applied.
 *
 * @param referenceBytes 4 with compressed references, else 8
 * @param regionBytes size of a G1 region, which no small object crosses and no large one shares; 0 for other collectors
 */
public record HeapLayout(int referenceBytes, long regionBytes) {
    /** A heap below 32 GB, without regions. */
    public static final HeapLayout COMPRESSED = new HeapLayout(4, 0);

    private static final int OBJECT_HEADER = 12;
    private static final int ARRAY_HEADER = 16;

    /** Below this the space that is wasted at the end of a region is negligible. */
    private static final int SMALL_ARRAY = 16 << 10;

    /** Returns the size of an object with this many reference fields and bytes of primitive fields. */
    public int object(int references, int primitiveBytes) {
        return (int) aligned(OBJECT_HEADER + (long) references * referenceBytes + primitiveBytes);
    }

    /** Returns the size of a byte array of this length, including its share of the region's wasted space. */
    public long array(int length) {
        long size = aligned(ARRAY_HEADER + (long) length);
        if (size < SMALL_ARRAY || regionBytes == 0) {
            return size;
        }
        return size > regionBytes / 2
                ? (size + regionBytes - 1) / regionBytes * regionBytes
                : regionBytes / (regionBytes / size);
    }

    /** Returns the size of a {@link Bytes} of this length. */
    public long bytes(int length) {
        return object(1, Integer.BYTES) + array(length);
    }

    private static long aligned(long size) {
        return (size + 7) & ~7L;
    }
}
