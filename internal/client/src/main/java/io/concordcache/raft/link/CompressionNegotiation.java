package io.concordcache.raft.link;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.compress.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Negotiates compression between the two sides of a {@link Link}. The connecting side requests an algorithm by its bit;
 * the other side responds with that bit, or with zero and a reason. Thread-safe.
 */
final class CompressionNegotiation {
    private static final Logger LOG = LoggerFactory.getLogger(CompressionNegotiation.class);
    private static final int LZ4_BIT = 0x20;
    private static final int ZSTD_BIT = 0x40;
    static final int LOWEST_BIT = LZ4_BIT;

    private final LinkCompression compression;
    private final String other;
    /** Completes with the response, if this side has sent a request. */
    private final CompletableFuture<Compression> agreed = new CompletableFuture<>();

    private volatile Compression now = Compression.OFF;

    /** @param other the peer's address */
    CompressionNegotiation(LinkCompression compression, String other) {
        this.compression = compression;
        this.other = other;
    }

    /** Returns the compression that outgoing frames may currently use. */
    Compression current() {
        return now;
    }

    /** Returns the request to send, or null if no compression is wanted. */
    @Nullable
    ByteBuffer request() {
        return compression.wanted() == Compression.OFF
                ? null
                : ByteBuffer.wrap(new byte[] {(byte) bit(compression.wanted())});
    }

    /** Returns the response to the peer's request, which is granted if the library is available. */
    ByteBuffer respondTo(ByteBuffer proposal) {
        Compression wanted = proposal.hasRemaining() ? ofBit(proposal.get()) : null;
        String problem = wanted == null ? "it does not support this compression algorithm; upgrade it" : null;
        if (wanted != null) {
            try {
                wanted.requireLibrary();
            } catch (MarshalException e) {
                problem = e.getMessage();
            }
        }
        byte[] words = problem == null ? new byte[0] : problem.getBytes(StandardCharsets.UTF_8);
        Compression given = wanted == null || problem != null ? Compression.OFF : wanted;
        now = given;
        return ByteBuffer.allocate(1 + words.length)
                .put((byte) bit(given))
                .put(words)
                .flip();
    }

    /** Processes the peer's response. */
    void onResponse(ByteBuffer answer) throws IOException {
        Compression given = answer.hasRemaining() ? ofBit(answer.get()) : null;
        if (given == null || (given != Compression.OFF && given != compression.wanted())) {
            throw new IOException("invalid response to the compression request");
        }
        if (given == Compression.OFF) {
            compression.refused(other, StandardCharsets.UTF_8.decode(answer).toString());
        }
        now = given;
        agreed.complete(given);
    }

    /** Waits at most this long for the peer's response, if compression was requested. */
    void await(long millis) {
        if (compression.wanted() != Compression.OFF) {
            try {
                var _ = agreed.get(millis, TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException e) {
                LOG.debug("{} did not respond to the compression request", other, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static int bit(Compression how) {
        return switch (how) {
            case OFF -> 0;
            case LZ4 -> LZ4_BIT;
            case ZSTD -> ZSTD_BIT;
        };
    }

    /** Returns null for unknown bits. */
    static @Nullable Compression ofBit(int bit) {
        return switch (bit) {
            case 0 -> Compression.OFF;
            case LZ4_BIT -> Compression.LZ4;
            case ZSTD_BIT -> Compression.ZSTD;
            default -> null;
        };
    }
}
