package io.concordcache.raft.marshal;

import io.concordcache.raft.bytes.Varint;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A growable big-endian buffer for one encoding, which {@link EncodingReader} reads. */
public final class EncodingWriter {
    private byte[] bytes;
    private int size;

    public EncodingWriter(int expectedSize) {
        bytes = new byte[expectedSize];
    }

    /** Starts an encoding with a tag; {@code expectedSize} excludes the tag. */
    public EncodingWriter(byte tag, int expectedSize) {
        this(expectedSize + 1);
        bytes[size++] = tag;
    }

    public EncodingWriter writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public EncodingWriter writeShort(int value) {
        return writeByte(value >> 8).writeByte(value);
    }

    public EncodingWriter writeInt(int value) {
        return writeShort(value >> 16).writeShort(value);
    }

    public EncodingWriter writeLong(long value) {
        return writeInt((int) (value >> 32)).writeInt((int) value);
    }

    /** Writes a {@link Varint}. */
    public EncodingWriter writeVarint(long value) {
        reserve(Varint.MAX_BYTES);
        size = Varint.write(value, bytes, size);
        return this;
    }

    /** Writes a zigzag varint, which is short for small negative numbers too. */
    EncodingWriter writeZigzag(long value) {
        return writeVarint((value << 1) ^ (value >> 63));
    }

    public EncodingWriter writeBytes(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, size, more.length);
        size += more.length;
        return this;
    }

    /** Writes a length-prefixed nested encoding, or length 0 for null. */
    public EncodingWriter writeNested(byte @Nullable [] encoding) {
        return encoding == null ? writeVarint(0) : writeVarint(encoding.length).writeBytes(encoding);
    }

    /** Returns the bytes written. The writer must not be used afterwards. */
    public byte[] toBytes() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            if (more > Integer.MAX_VALUE - 16 - size) {
                throw new MarshalException("a cache key or value of more than 2 GiB cannot be stored");
            }
            int doubled = (int) Math.min(Integer.MAX_VALUE - 16, bytes.length * 2L);
            bytes = Arrays.copyOf(bytes, Math.max(size + more, doubled));
        }
    }
}
