package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of one term in a {@link Segment}: the unit in which the log is cached and read from its files. Its segment
 * guards it, except for the content, which the {@link BlockCache} sets and drops.
 */
final class Block {
    /** No block is larger, unless it has one entry. */
    static final int MAX_BYTES = 256 << 10;

    /**
     * The entries as in the file. As objects they would be half a dozen for each entry, which the GC would copy again and again.
     *
     * @param bytes never overwritten, so that readers may share them
     * @param ends where each entry ends in {@code bytes}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Content(byte[] bytes, int[] ends) {
        static final Content EMPTY = new Content(new byte[0], new int[0]);

        /** Finds so many entries in the bytes of a block; null if one does not match its checksum. */
        static @Nullable Content of(byte[] bytes, int count) {
            int[] ends = new int[count];
            for (int i = 0, at = 0; i < count; i++) {
                int end = LogFormat.end(bytes, at);
                if (end < 0 || !LogFormat.isWhole(bytes, at, end)) {
                    return null;
                }
                ends[i] = end;
                at = end;
            }
            return new Content(bytes, ends);
        }

        /** This content, or a copy with room for so many bytes and entries. */
        Content withRoom(int length, int count) {
            if (length <= bytes.length && count <= ends.length) {
                return this;
            }
            return new Content(
                    length <= bytes.length
                            ? bytes
                            : Arrays.copyOf(bytes, Math.max(length, Math.min(MAX_BYTES, 2 * bytes.length))),
                    count <= ends.length ? ends : Arrays.copyOf(ends, 2 * count));
        }

        /** Where the entry begins that has so many before it. */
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

    /** Where it begins in the file. */
    final int offset;

    int count;
    int length;

    /** Null while the entries are in the file alone. */
    volatile @Nullable Content content;

    Block(long first, long term, int offset) {
        this.first = first;
        this.term = term;
        this.offset = offset;
    }

    boolean takes(long entryTerm, int size) {
        return entryTerm == term && (count == 0 || length + size <= MAX_BYTES);
    }
}
