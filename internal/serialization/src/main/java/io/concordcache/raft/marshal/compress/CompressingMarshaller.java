package io.concordcache.raft.marshal.compress;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.LossDetector;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import io.concordcache.raft.marshal.format.CheckedEncoding;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the large values of another marshaller. Reads both compressed and uncompressed values regardless of its
 * own setting, since nodes may differ and settings may change.
 *
 * <p>A compressed value consists of a tag, the uncompressed length and the compressed data. Uncompressed bytes that
 * start with one of these tags are escaped with a tag of their own; those of
 * {@link io.concordcache.raft.marshal.StandardMarshaller} never do. For values only: the bytes of a key must not depend
 * on a setting.
 */
public final class CompressingMarshaller implements Marshaller, LossDetector, ValueTemplate.Factory {
    /** Followed by the uncompressed length as a varint, then an LZ4 block or a Zstandard frame. */
    private static final byte COMPRESSED_LZ4 = 64;

    private static final byte COMPRESSED_ZSTD = 65;

    /** Followed by the delegate's bytes, which are empty or start with one of these tags. */
    private static final byte PLAIN = 66;

    private final Marshaller plain;
    private final Compression compression;
    private final int threshold;
    private final int maxBytes;

    /**
     * @param compression the algorithm for writing
     * @param threshold the minimum size in bytes to compress; a value that does not shrink is stored uncompressed
     * @param maxBytes the maximum value size; a larger value is not compressed, and a larger declared length is
     *     rejected before allocation
     */
    public CompressingMarshaller(Marshaller plain, Compression compression, int threshold, int maxBytes) {
        this.plain = plain;
        this.compression = compression;
        this.threshold = threshold;
        this.maxBytes = maxBytes;
    }

    /** {@inheritDoc} */
    @Override
    public byte[] marshal(Object value) {
        return compressed(plain.marshal(value));
    }

    private byte[] compressed(byte[] bytes) {
        if (compression != Compression.OFF && bytes.length >= threshold && bytes.length <= maxBytes) {
            byte[] compressed = compression.compress(bytes);
            EncodingWriter out = new EncodingWriter(
                            compression == Compression.LZ4 ? COMPRESSED_LZ4 : COMPRESSED_ZSTD, compressed.length + 5)
                    .writeVarLong(bytes.length)
                    .writeRaw(compressed);
            byte[] all = out.toBytes();
            if (all.length < bytes.length) {
                return all;
            }
        }
        return bytes.length == 0 || isReservedTag(bytes[0])
                ? new EncodingWriter(PLAIN, bytes.length).writeRaw(bytes).toBytes()
                : bytes;
    }

    private static boolean isReservedTag(byte tag) {
        return tag == COMPRESSED_LZ4 || tag == COMPRESSED_ZSTD || tag == PLAIN;
    }

    /** {@inheritDoc} */
    @Override
    public Object unmarshal(byte[] bytes) {
        if (bytes.length == 0) {
            return plain.unmarshal(bytes);
        }
        return switch (bytes[0]) {
            case COMPRESSED_LZ4 -> plain.unmarshal(decompressed(Compression.LZ4, bytes));
            case COMPRESSED_ZSTD -> plain.unmarshal(decompressed(Compression.ZSTD, bytes));
            case PLAIN -> plain.unmarshal(Arrays.copyOfRange(bytes, 1, bytes.length));
            default -> plain.unmarshal(bytes);
        };
    }

    private byte[] decompressed(Compression how, byte[] bytes) {
        EncodingReader in = new EncodingReader(bytes, 1, bytes.length);
        long length = in.readVarLong();
        if (length < 0 || length > maxBytes) {
            throw new MarshalException("the bytes are corrupt, or hold a value of " + Long.toUnsignedString(length)
                    + " bytes, which exceeds the maximum of " + maxBytes + " (setting limits.value)");
        }
        return how.decompress(bytes, in.position(), (int) length);
    }

    /** {@inheritDoc} */
    @Override
    public boolean isImmutable(Class<?> type) {
        return plain.isImmutable(type);
    }

    /** {@inheritDoc} */
    @Override
    public @Nullable ValueTemplate template(Object decoded) {
        return ValueTemplates.of(plain, decoded);
    }

    @Override
    public CheckedEncoding marshalChecked(Object value) {
        CheckedEncoding checked = LossDetector.marshalChecked(plain, value);
        return new CheckedEncoding(compressed(checked.bytes()), checked.loss(), checked.parts(), checked.copy());
    }
}
