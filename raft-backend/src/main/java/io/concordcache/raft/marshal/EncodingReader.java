package io.concordcache.raft.marshal;

import io.concordcache.raft.bytes.Varint;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a range of foreign bytes. Whatever they say, it neither leaves the range nor allocates more than it: each method throws
 * a {@link MarshalException} if they are damaged.
 */
public final class EncodingReader implements Varint.Input {
    private final byte[] bytes;
    private final int end;
    private int position;

    public EncodingReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    public EncodingReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.position = from;
        this.end = end;
    }

    /** A second reader of the same range, from here on. */
    EncodingReader copy() {
        return new EncodingReader(bytes, position, end);
    }

    public int position() {
        return position;
    }

    int end() {
        return end;
    }

    public int remaining() {
        return end - position;
    }

    public byte readByte() {
        require(1);
        return bytes[position++];
    }

    @Override
    public int nextByte() {
        return readByte() & 0xFF;
    }

    public int readShort() {
        return (readByte() << 8) | (readByte() & 0xFF);
    }

    public int readInt() {
        return (readShort() << 16) | (readShort() & 0xFFFF);
    }

    public long readLong() {
        return ((long) readInt() << 32) | (readInt() & 0xFFFF_FFFFL);
    }

    public long readVarint() {
        try {
            return Varint.read(this);
        } catch (ArithmeticException e) {
            throw new MarshalException("the bytes are damaged: " + e.getMessage(), e);
        }
    }

    long readZigzag() {
        long raw = readVarint();
        return (raw >>> 1) ^ -(raw & 1);
    }

    int readZigzagInt() {
        return Math.toIntExact(readZigzag());
    }

    /** The length of a nested encoding that is really there; 0 stands for null. */
    public int readNestedLength() {
        long length = readVarint();
        if (length < 0 || length > remaining()) {
            throw truncated();
        }
        return (int) length;
    }

    /** Steps over so many bytes and says where they began. */
    public int skip(int length) {
        require(length);
        int from = position;
        position += length;
        return from;
    }

    /** The next byte, which stays the next. */
    public byte peek() {
        require(1);
        return bytes[position];
    }

    /** So many bytes, one a character. */
    public String readLatin1(int length) {
        return new String(bytes, skip(length), length, StandardCharsets.ISO_8859_1);
    }

    /** A copy of so many bytes. */
    public byte[] readBytes(int length) {
        int from = skip(length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    public byte[] readRest() {
        return readBytes(remaining());
    }

    /** Fails if there are bytes left. */
    public void finish() {
        if (position != end) {
            throw new MarshalException(
                    "the bytes are damaged: " + remaining() + " more than what belongs to the object");
        }
    }

    private void require(int length) {
        if (length > end - position) {
            throw truncated();
        }
    }

    private static MarshalException truncated() {
        return new MarshalException("the bytes are damaged: they end before the object does");
    }
}
