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
 * The bytes of a file of the log, as Ratis 3.3.0 writes them ({@code SegmentedRaftLogOutputStream}): 8 bytes of header,
 * entries, and perhaps zeros. An entry is its length (a varint), as many bytes of a message, and 4 bytes CRC-32C of both.
 */
final class LogFormat {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    static final int HEADER_BYTES = HEADER.length;
    static final int LONGEST_LENGTH = 5;
    /** Smaller entries are copied: Ratis keeps parts of its own entries for ever, and with them it would keep the whole file. */
    private static final int SHARED_BYTES = 16 << 10;

    private LogFormat() {}

    /** What a file begins with. */
    static byte[] header() {
        return HEADER.clone();
    }

    /** The length of an entry in the file. */
    static int size(LogEntryProto entry) {
        int message = entry.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(message) + message + Integer.BYTES;
    }

    /** Writes an entry of this {@link #size} to a place in an array, which has room for it. */
    static void encode(LogEntryProto entry, int size, byte[] into, int at) throws IOException {
        int checked = size - Integer.BYTES;
        CodedOutputStream out = CodedOutputStream.newInstance(into, at, checked);
        out.writeUInt32NoTag(entry.getSerializedSize());
        entry.writeTo(out);
        out.checkNoSpaceLeft();
        ByteBuffer.wrap(into).putInt(at + checked, sum(into, at, at + checked));
    }

    /** Reads the entry that lies between two places of a file. A large one goes on using these bytes. */
    static LogEntryProto decode(byte[] bytes, int at, int end) throws IOException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, at, end - Integer.BYTES - at)
                .newCodedInput();
        in.enableAliasing(end - at >= SHARED_BYTES);
        var unused = in.readRawVarint32();
        return LogEntryProto.parseFrom(in);
    }

    /** Where the entry ends that begins there, -1 if not within the file. */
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

    static boolean isWhole(byte[] bytes, int at, int end) {
        int checked = end - Integer.BYTES;
        return sum(bytes, at, checked) == ByteBuffer.wrap(bytes).getInt(checked);
    }

    static int sum(byte[] bytes, int from, int to) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, from, to - from);
        return (int) sum.getValue();
    }
}
