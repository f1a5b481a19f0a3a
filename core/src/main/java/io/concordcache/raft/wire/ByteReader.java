package io.concordcache.raft.wire;

import io.concordcache.raft.bytes.Varint;
import io.concordcache.raft.core.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the format of {@link ByteWriter}. Never allocates more than the input holds; malformed input causes a
 * {@link CorruptDataException}.
 */
final class ByteReader implements Varint.Input {
    private final ByteBuffer buffer;

    ByteReader(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    int readByte() {
        try {
            return buffer.get() & 0xff;
        } catch (BufferUnderflowException e) {
            throw truncated(e);
        }
    }

    @Override
    public int nextByte() {
        return readByte();
    }

    long readLong() {
        try {
            return buffer.getLong();
        } catch (BufferUnderflowException e) {
            throw truncated(e);
        }
    }

    long readVarLong() {
        try {
            return Varint.read(this);
        } catch (ArithmeticException e) {
            throw new CorruptDataException("varint is too long at byte " + buffer.position(), e);
        }
    }

    /** Reads the number of elements that follow, each of which takes at least one byte. */
    int readCount() {
        long count = readVarLong();
        if (count < 0 || count > buffer.remaining()) {
            throw new CorruptDataException("length " + count + " at byte " + buffer.position() + " exceeds the "
                    + buffer.remaining() + " bytes left");
        }
        return (int) count;
    }

    Bytes readBytes() {
        byte[] array = new byte[readCount()];
        buffer.get(array);
        return Bytes.wrap(array);
    }

    String readString() {
        int length = readCount();
        ByteBuffer text = buffer.slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(text).toString();
        } catch (CharacterCodingException e) {
            throw new CorruptDataException("invalid UTF-8 string before byte " + buffer.position(), e);
        }
    }

    void expectEnd() {
        if (buffer.hasRemaining()) {
            throw new CorruptDataException(
                    buffer.remaining() + " unexpected trailing bytes at byte " + buffer.position());
        }
    }

    private CorruptDataException truncated(BufferUnderflowException cause) {
        return new CorruptDataException("truncated at byte " + buffer.position(), cause);
    }
}
