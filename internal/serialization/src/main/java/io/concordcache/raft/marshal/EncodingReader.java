package io.concordcache.raft.marshal;

import io.concordcache.raft.bytes.ByteInput;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a range of untrusted bytes. Never reads outside the range or allocates more than its size: every method throws
 * {@link MarshalException} if the bytes are corrupt.
 */
public final class EncodingReader extends ByteInput {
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

    /** Returns an independent reader for the rest of the range. */
    EncodingReader copy() {
        return new EncodingReader(bytes, position, end);
    }

    public int position() {
        return position;
    }

    int end() {
        return end;
    }

    @Override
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

    long readZigzag() {
        long raw = readVarLong();
        return (raw >>> 1) ^ -(raw & 1);
    }

    int readZigzagInt() {
        return Math.toIntExact(readZigzag());
    }

    /** Skips {@code length} bytes and returns the offset of the first. */
    public int skip(int length) {
        require(length);
        int from = position;
        position += length;
        return from;
    }

    /** Returns the next byte without consuming it. */
    public byte peek() {
        require(1);
        return bytes[position];
    }

    /** Reads {@code length} bytes as a Latin-1 string. */
    public String readLatin1(int length) {
        return new String(bytes, skip(length), length, StandardCharsets.ISO_8859_1);
    }

    /** Reads {@code length} bytes into a new array. */
    public byte[] readBytes(int length) {
        int from = skip(length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    public byte[] readRest() {
        return readBytes(remaining());
    }

    private void require(int length) {
        if (length > end - position) {
            throw corrupt("the object is truncated");
        }
    }

    @Override
    protected RuntimeException corrupt(String problem) {
        return new MarshalException("the bytes are corrupt: " + problem);
    }
}
