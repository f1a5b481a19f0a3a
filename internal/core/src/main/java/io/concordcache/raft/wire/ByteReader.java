package io.concordcache.raft.wire;

import io.concordcache.raft.bytes.ByteInput;
import io.concordcache.raft.core.value.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the format of {@link ByteWriter}. Never allocates more than the input holds; malformed input causes a
 * {@link CorruptDataException}.
 */
final class ByteReader extends ByteInput {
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

    @Override
    public int remaining() {
        return buffer.remaining();
    }

    @Override
    protected RuntimeException corrupt(String problem) {
        return new CorruptDataException(problem + " at byte " + buffer.position());
    }

    private CorruptDataException truncated(BufferUnderflowException cause) {
        return new CorruptDataException("truncated at byte " + buffer.position(), cause);
    }
}
