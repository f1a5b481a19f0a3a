package io.concordcache.raft.bytes;

/** Encodes unsigned variable-length integers: seven bits per byte, least significant group first. */
public final class Varint {
    /** The maximum encoded length. */
    public static final int MAX_BYTES = 10;

    private static final int LAST_SHIFT = 63;

    private Varint() {}

    /** A source of bytes. */
    public interface Input {
        /** Returns the next byte, from 0 to 255. */
        int nextByte();
    }

    /** Writes a varint at offset {@code at}, where {@link #MAX_BYTES} must be free, and returns the offset after it. */
    public static int write(long value, byte[] to, int at) {
        int next = at;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            to[next++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[next++] = (byte) rest;
        return next;
    }

    /**
     * Reads a varint.
     *
     * @throws ArithmeticException if it has more than 64 bits
     */
    public static long read(Input from) {
        long value = 0;
        for (int shift = 0; shift <= LAST_SHIFT; shift += 7) {
            int next = from.nextByte();
            if (shift == LAST_SHIFT && next > 1) {
                break;
            }
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new ArithmeticException("varint has more than 64 bits");
    }
}
