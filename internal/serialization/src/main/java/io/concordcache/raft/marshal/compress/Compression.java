package io.concordcache.raft.marshal.compress;

import com.github.luben.zstd.Zstd;
import io.concordcache.raft.marshal.MarshalException;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Factory;

/**
 * The compression algorithms for large values and for traffic between members. The application must provide the
 * library.
 */
public enum Compression {
    OFF,
    /** Fast. Needs {@code at.yawk.lz4:lz4-java}. */
    LZ4,
    /** Compresses better but more slowly. Needs {@code com.github.luben:zstd-jni}. */
    ZSTD;

    /**
     * Checks that the library is available.
     *
     * @throws MarshalException if it is not; the message names it
     */
    public void requireLibrary() {
        if (this != OFF) {
            byte[] one = {0};
            byte[] _ = decompress(compress(one), 0, one.length);
        }
    }

    byte[] compress(byte[] bytes) {
        return compress(bytes, 0, bytes.length);
    }

    /**
     * Compresses a range of an array. The result may be longer than the input.
     *
     * @throws MarshalException if the library is unavailable; the message names it
     */
    public byte[] compress(byte[] bytes, int from, int length) {
        try {
            return switch (this) {
                case OFF -> Arrays.copyOfRange(bytes, from, from + length);
                case LZ4 -> Lz4.compress(bytes, from, length);
                case ZSTD -> ZstdJni.compress(bytes, from, length);
            };
        } catch (LinkageError e) {
            throw missing(e);
        }
    }

    /**
     * Decompresses the output of {@link #compress}, from offset {@code from} to the end of the array.
     *
     * @param length the uncompressed length, which is allocated up front, so the caller must bound it
     * @throws MarshalException if the bytes are corrupt or the library is unavailable
     */
    public byte[] decompress(byte[] bytes, int from, int length) {
        try {
            return switch (this) {
                case OFF -> Arrays.copyOfRange(bytes, from, bytes.length);
                case LZ4 -> Lz4.decompress(bytes, from, length);
                case ZSTD -> ZstdJni.decompress(bytes, from, length);
            };
        } catch (LinkageError e) {
            throw missing(e);
        }
    }

    private MarshalException missing(LinkageError cause) {
        String library = this == LZ4 ? "at.yawk.lz4:lz4-java" : "com.github.luben:zstd-jni";
        return new MarshalException(
                "compression " + this + " needs the library " + library
                        + ", which is not on the class path or cannot be loaded on this platform; add that artifact to the application",
                cause);
    }

    private static MarshalException corrupt(Throwable cause) {
        return new MarshalException("the bytes are corrupt: they cannot be decompressed", cause);
    }

    private static MarshalException corrupt(long found, int length) {
        return new MarshalException(
                "the bytes are corrupt: decompressed to " + found + " bytes, but " + length + " were stored");
    }

    /** A separate class, so that the library is loaded only when it is used. */
    private static final class Lz4 {
        private static final LZ4Factory FACTORY = LZ4Factory.fastestInstance();

        static byte[] compress(byte[] bytes, int from, int length) {
            return FACTORY.fastCompressor().compress(bytes, from, length);
        }

        static byte[] decompress(byte[] bytes, int from, int length) {
            byte[] result = new byte[length];
            int found;
            try {
                found = FACTORY.safeDecompressor().decompress(bytes, from, bytes.length - from, result, 0);
            } catch (RuntimeException e) {
                throw corrupt(e);
            }
            if (found != length) {
                throw corrupt(found, length);
            }
            return result;
        }
    }

    private static final class ZstdJni {
        static byte[] compress(byte[] bytes, int from, int length) {
            byte[] result = new byte[Math.toIntExact(Zstd.compressBound(length))];
            long written = Zstd.compressByteArray(
                    result, 0, result.length, bytes, from, length, Zstd.defaultCompressionLevel());
            if (Zstd.isError(written)) {
                throw new IllegalStateException("Zstandard failed: " + Zstd.getErrorName(written));
            }
            return Arrays.copyOf(result, (int) written);
        }

        static byte[] decompress(byte[] bytes, int from, int length) {
            byte[] result = new byte[length];
            long found;
            try {
                found = Zstd.decompressByteArray(result, 0, length, bytes, from, bytes.length - from);
            } catch (RuntimeException e) {
                throw corrupt(e);
            }
            if (Zstd.isError(found) || found != length) {
                throw corrupt(Zstd.isError(found) ? -1 : found, length);
            }
            return result;
        }
    }
}
