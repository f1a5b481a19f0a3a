package io.concordcache.raft.marshal;

import io.concordcache.raft.bytes.ByteOutput;
import org.jspecify.annotations.Nullable;

/** Writes the encoding of one key or value, which {@link EncodingReader} reads. */
public final class EncodingWriter extends ByteOutput<EncodingWriter> {

    public EncodingWriter(int expectedSize) {
        super(expectedSize);
    }

    /** Starts an encoding with a tag; {@code expectedSize} excludes the tag. */
    public EncodingWriter(byte tag, int expectedSize) {
        this(expectedSize + 1);
        writeByte(tag);
    }

    /** Writes a zigzag varint, which is short for small negative numbers too. */
    EncodingWriter writeZigzag(long value) {
        return writeVarLong((value << 1) ^ (value >> 63));
    }

    /** Writes a length-prefixed nested encoding, or length 0 for null. */
    public EncodingWriter writeNested(byte @Nullable [] encoding) {
        return encoding == null
                ? writeVarLong(0)
                : writeVarLong(encoding.length).writeRaw(encoding);
    }

    @Override
    protected RuntimeException tooLarge() {
        return new MarshalException("a cache key or value of more than 2 GiB cannot be stored");
    }
}
