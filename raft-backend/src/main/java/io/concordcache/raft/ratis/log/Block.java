package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of one term in a {@link Segment}: the unit in which the log is cached and read from its files.
 * Guarded by its segment, except for the content, which the {@link BlockCache} sets and evicts.
 */
final class Block {
    /** Exceeded only by a block with a single entry. */
    static final int MAX_BYTES = 256 << 10;

    /**
     * The encoded entries, as in the file. Decoded, each entry would be half a dozen objects for the GC to copy
     * repeatedly.
     *
     * @param bytes never overwritten, so that readers may share them
     * @param ends the end offset of each entry in {@code bytes}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Content(byte[] bytes, int[] ends) {
        static final Content EMPTY = new Content(new byte[0], new int[0]);

        /** Locates {@code count} entries in the bytes of a block. Returns null if one does not match its checksum. */
        static @Nullable Content of(byte[] bytes, int count) {
            int[] ends = new int[count];
            for (int i = 0, at = 0; i < count; i++) {
                int end = LogFormat.end(bytes, at);
                if (end < 0 || !LogFormat.isIntact(bytes, at, end)) {
                    return null;
                }
                ends[i] = end;
                at = end;
            }
            return new Content(bytes, ends);
        }

        /** Returns this content, or a copy with capacity for {@code length} bytes and {@code count} entries. */
        Content withCapacity(int length, int count) {
            if (length <= bytes.length && count <= ends.length) {
                return this;
            }
            return new Content(
                    length <= bytes.length
                            ? bytes
                            : Arrays.copyOf(bytes, Math.max(length, Math.min(MAX_BYTES, 2 * bytes.length))),
                    count <= ends.length ? ends : Arrays.copyOf(ends, 2 * count));
        }

        /** Returns the start offset of the entry at this zero-based position. */
        int start(int position) {
            return position == 0 ? 0 : ends[position - 1];
        }

        LogEntryProto entry(int position) throws IOException {
            return LogFormat.decode(bytes, start(position), ends[position]);
        }

        long heapBytes() {
            return bytes.length + (long) Integer.BYTES * ends.length;
        }
    }

    final long first;
    final long term;

    /** The block's offset in the file. */
    final int offset;

    int count;
    int length;

    /** Null while the block is not cached. */
    volatile @Nullable Content content;

    Block(long first, long term, int offset) {
        this.first = first;
        this.term = term;
        this.offset = offset;
    }

    boolean accepts(long entryTerm, int size) {
        return entryTerm == term && (count == 0 || length + size <= MAX_BYTES);
    }
}
