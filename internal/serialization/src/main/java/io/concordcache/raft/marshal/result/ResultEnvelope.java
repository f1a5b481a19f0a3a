package io.concordcache.raft.marshal.result;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.StringCodec;
import io.concordcache.raft.marshal.format.Tag;
import java.util.Arrays;
import java.util.List;

/**
 * The stored form of a method's result: a prefix, the {@linkplain ClassShapes#fingerprint fingerprint} of its classes, their names, and the
 * encoded value. The prefix is that of JSON of a type that nobody declares, so releases up to 0.7.0, which would ignore the fingerprint, miss.
 */
public final class ResultEnvelope {
    private static final byte[] PREFIX = new EncodingWriter(Tag.JSON, 16)
            .writeNested(StringCodec.encode("concord.result"))
            .toBytes();

    private ResultEnvelope() {}

    /** Returns all that precedes the encoded value. */
    static byte[] header(long fingerprint, List<String> classNames) {
        return new EncodingWriter(128)
                .writeRaw(PREFIX)
                .writeLong(fingerprint)
                .writeNested(StringCodec.encode(String.join(";", classNames)))
                .toBytes();
    }

    static byte[] wrap(byte[] header, byte[] payload) {
        byte[] envelope = Arrays.copyOf(header, header.length + payload.length);
        System.arraycopy(payload, 0, envelope, header.length, payload.length);
        return envelope;
    }

    public static boolean isIn(byte[] bytes) {
        return bytes.length > PREFIX.length && Arrays.equals(bytes, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    static long fingerprintOf(byte[] envelope) {
        return new EncodingReader(envelope, PREFIX.length, envelope.length).readLong();
    }

    static List<String> classNamesOf(byte[] envelope) {
        String names = MarshalInternals.nestedString(envelope, afterFingerprint(envelope));
        return names.isEmpty() ? List.of() : List.of(names.split(";", -1));
    }

    /** Returns the encoded value in an envelope, or the argument if it is none. Fails if the envelope is corrupt. */
    public static byte[] payloadOf(byte[] bytes) {
        if (!isIn(bytes)) {
            return bytes;
        }
        EncodingReader in = afterFingerprint(bytes);
        var _ = in.skip(in.readCount());
        return in.readRest();
    }

    private static EncodingReader afterFingerprint(byte[] envelope) {
        EncodingReader in = new EncodingReader(envelope, PREFIX.length, envelope.length);
        var _ = in.skip(Long.BYTES);
        return in;
    }
}
