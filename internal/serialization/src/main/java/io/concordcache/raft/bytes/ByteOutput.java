package io.concordcache.raft.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Appends big-endian integers, varints and raw bytes to a growing array. A subclass adds the types of its format.
 *
 * @param <W> the subclass, for chained calls
 */
public abstract class ByteOutput<W extends ByteOutput<W>> {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int MAX_LENGTH = Integer.MAX_VALUE - 16;

    private byte[] array;
    private int length;

    protected ByteOutput(int capacity) {
        array = new byte[capacity];
    }

    /** Returns the exception for more bytes than an array can hold. */
    protected abstract RuntimeException tooLarge();

    public final W writeByte(int value) {
        reserve(1);
        array[length++] = (byte) value;
        return self();
    }

    public final W writeShort(int value) {
        return writeByte(value >> 8).writeByte(value);
    }

    public final W writeInt(int value) {
        return writeShort(value >> 16).writeShort(value);
    }

    public final W writeLong(long value) {
        reserve(Long.BYTES);
        LONG.set(array, length, value);
        length += Long.BYTES;
        return self();
    }

    /** Writes a {@link Varint}. */
    public final W writeVarLong(long value) {
        reserve(Varint.MAX_BYTES);
        length = Varint.write(value, array, length);
        return self();
    }

    /** Writes bytes without a length prefix. */
    public final W writeRaw(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, array, length, more.length);
        length += more.length;
        return self();
    }

    /** Writes the remaining bytes of a buffer, without a length prefix. */
    public final void writeRest(ByteBuffer from) {
        int more = from.remaining();
        reserve(more);
        from.get(array, length, more);
        length += more;
    }

    /** Returns the written bytes, without copying. */
    public final ByteBuffer written() {
        return ByteBuffer.wrap(array, 0, length);
    }

    /** Returns the written bytes. The writer must not be used afterwards. */
    public final byte[] toBytes() {
        return length == array.length ? array : Arrays.copyOf(array, length);
    }

    public final int length() {
        return length;
    }

    /** Returns the backing array, of which the first {@link #length()} bytes are valid. */
    public final byte[] array() {
        return array;
    }

    public final void clear() {
        length = 0;
    }

    private void reserve(int more) {
        if (more > array.length - length) {
            grow(more);
        }
    }

    private void grow(int more) {
        if (more > MAX_LENGTH - length) {
            throw tooLarge();
        }
        int doubled = (int) Math.min(MAX_LENGTH, array.length * 2L);
        array = Arrays.copyOf(array, Math.max(length + more, doubled));
    }

    @SuppressWarnings("unchecked") // W is the subclass
    private W self() {
        return (W) this;
    }
}
