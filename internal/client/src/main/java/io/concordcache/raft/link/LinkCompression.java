package io.concordcache.raft.link;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.compress.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses the frames of {@link Link}s, and holds the algorithm that a member requests on its outbound links. A
 * compressed body is the original length (4 bytes) followed by the library's output.
 */
public final class LinkCompression {
    /** Requests no compression. */
    public static final LinkCompression OFF = new LinkCompression(Compression.OFF);

    /** Smaller bodies are not worth the time. */
    static final int THRESHOLD_BYTES = 512;

    private static final Logger LOG = LoggerFactory.getLogger(LinkCompression.class);
    /** The maximum compression ratio of LZ4. */
    private static final int LZ4_MAX_RATIO = 255;

    private final Compression wanted;
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    public LinkCompression(Compression wanted) {
        this.wanted = wanted;
    }

    /** Returns the algorithm to request from peers, or {@link Compression#OFF}. */
    Compression wanted() {
        return wanted;
    }

    /** Logs, once per peer, that it cannot use the algorithm. */
    void refused(String address, String why) {
        if (refused.add(address)) {
            LOG.warn("traffic to {} is not compressed: {}", address, why);
        }
    }

    /** Returns the compressed body, or null if compression does not pay. */
    @Nullable
    ByteBuffer compress(Compression how, ByteBuffer body) {
        int length = body.remaining();
        if (how == Compression.OFF || length < THRESHOLD_BYTES) {
            return null;
        }
        byte[] compressed = how.compress(body.array(), body.arrayOffset() + body.position(), length);
        if (compressed.length + Integer.BYTES >= length) {
            return null;
        }
        return ByteBuffer.allocate(compressed.length + Integer.BYTES)
                .putInt(length)
                .put(compressed)
                .flip();
    }

    /**
     * Decompresses a body. Allocates no more than an uncompressed frame may.
     *
     * @throws IOException if it is corrupt, or the library is missing
     */
    static byte[] decompress(Compression how, byte[] body) throws IOException {
        if (body.length < Integer.BYTES) {
            throw new IOException("truncated compressed frame of " + body.length + " bytes");
        }
        int length = ByteBuffer.wrap(body).getInt();
        long most = how == Compression.LZ4 ? (long) LZ4_MAX_RATIO * body.length : Link.MAX_MESSAGE_BYTES;
        if (length < 0 || length > Math.min(most, Link.MAX_MESSAGE_BYTES)) {
            throw new IOException(
                    "a compressed frame of " + body.length + " bytes announces an invalid length of " + length);
        }
        try {
            return how.decompress(body, Integer.BYTES, length);
        } catch (MarshalException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
