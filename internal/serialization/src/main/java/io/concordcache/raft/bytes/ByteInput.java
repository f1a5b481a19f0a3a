package io.concordcache.raft.bytes;

/**
 * Reads and checks the varints and lengths of a {@link ByteOutput} in untrusted bytes. A subclass supplies the bytes
 * without copying them, and the exception of its format.
 */
public abstract class ByteInput implements Varint.Input {
    protected ByteInput() {}

    public abstract int remaining();

    /** Returns the exception for malformed input. */
    protected abstract RuntimeException corrupt(String problem);

    public final long readVarLong() {
        try {
            return Varint.read(this);
        } catch (ArithmeticException e) {
            throw corrupt("varint has more than 64 bits");
        }
    }

    /** Reads the number of bytes or elements that follow, and checks that at least as many bytes remain. */
    public final int readCount() {
        long count = readVarLong();
        if (count < 0 || count > remaining()) {
            throw corrupt("truncated: length " + count + " exceeds the " + remaining() + " bytes left");
        }
        return (int) count;
    }

    /** Fails if there are bytes left. */
    public final void expectEnd() {
        if (remaining() != 0) {
            throw corrupt(remaining() + " unexpected trailing bytes");
        }
    }
}
