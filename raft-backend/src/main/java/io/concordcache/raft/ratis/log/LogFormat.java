package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The format of a segment file, as Ratis 3.3.0 writes it ({@code SegmentedRaftLogOutputStream}): an 8-byte header,
 * entries, and optional zero padding. An entry is a varint length, a Protobuf message of that length, and a 4-byte
 * CRC-32C of both.
 */
final class LogFormat {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    static final int HEADER_BYTES = HEADER.length;
    static final int LONGEST_LENGTH = 5;
    /**
     * Smaller entries are copied: Ratis retains parts of its own entries indefinitely, which would pin the whole
     * buffer.
     */
    private static final int SHARED_BYTES = 16 << 10;

    private LogFormat() {}

    static byte[] header() {
        return HEADER.clone();
    }

    /** Returns the size of an entry in the file. */
    static int size(LogEntryProto entry) {
        int message = entry.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(message) + message + Integer.BYTES;
    }

    /** Encodes an entry of this {@link #size} at an offset of an array, which must be large enough. */
    static void encode(LogEntryProto entry, int size, byte[] into, int at) throws IOException {
        int checked = size - Integer.BYTES;
        CodedOutputStream out = CodedOutputStream.newInstance(into, at, checked);
        out.writeUInt32NoTag(entry.getSerializedSize());
        entry.writeTo(out);
        out.checkNoSpaceLeft();
        ByteBuffer.wrap(into).putInt(at + checked, checksum(into, at, at + checked));
    }

    /** Decodes the entry between two offsets. A large entry shares {@code bytes} instead of copying them. */
    static LogEntryProto decode(byte[] bytes, int at, int end) throws IOException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, at, end - Integer.BYTES - at)
                .newCodedInput();
        in.enableAliasing(end - at >= SHARED_BYTES);
        var _ = in.readRawVarint32();
        return LogEntryProto.parseFrom(in);
    }

    /** Returns the end offset of the entry at {@code at}, or -1 if it lies beyond {@code bytes}. */
    static int end(byte[] bytes, int at) {
        long length = 0;
        for (int i = 0; i < LONGEST_LENGTH && at + i < bytes.length; i++) {
            length |= (bytes[at + i] & 0x7fL) << (7 * i);
            if (bytes[at + i] >= 0) {
                long end = at + i + 1 + length + Integer.BYTES;
                return end > bytes.length ? -1 : (int) end;
            }
        }
        return -1;
    }

    static boolean isIntact(byte[] bytes, int at, int end) {
        int checked = end - Integer.BYTES;
        return checksum(bytes, at, checked) == ByteBuffer.wrap(bytes).getInt(checked);
    }

    static int checksum(byte[] bytes, int from, int to) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, from, to - from);
        return (int) sum.getValue();
    }
}
