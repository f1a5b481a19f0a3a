package io.concordcache.raft.ratis.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Distinguishes a torn write from corruption in an open log segment. A power loss truncates the file or leaves
 * unwritten sectors as zeros, in any order; it does not flip bits.
 */
final class TornWriteDetector {
    private static final int SECTOR_BYTES = 512;
    /** The first byte of every message: the Protobuf tag of the term. */
    private static final byte FIRST_TAG = 0x08;

    private TornWriteDetector() {}

    /** Whether an interrupted write explains the invalid entry at this offset. */
    static boolean isTorn(byte[] bytes, int at) {
        if (bytes[at] == 0) {
            return hasZeroSector(bytes, at, at + 1);
        }
        if (isIntactExceptLength(bytes, at)) {
            return false;
        }
        int end = LogFormat.end(bytes, at);
        return end < 0 || hasZeroSector(bytes, at, end) || endsInZeros(bytes, at, end);
    }

    /** Whether nothing was written after the invalid entry at this offset, as far as its bytes tell. */
    static boolean isLastEntry(byte[] bytes, int at) {
        int end = bytes[at] == 0 ? -1 : LogFormat.end(bytes, at);
        return (end < 0 || lengthWithoutZeros(bytes) <= end) && !hasEntry(bytes, at + 1);
    }

    /** Whether a sector that this range touches has only zeros from the start of the range on. */
    static boolean hasZeroSector(byte[] bytes, int from, int to) {
        for (int at = from; at < to; ) {
            int sectorEnd = Math.min(bytes.length, (at / SECTOR_BYTES + 1) * SECTOR_BYTES);
            while (at < sectorEnd && bytes[at] == 0) {
                at++;
            }
            if (at == sectorEnd) {
                return true;
            }
            at = sectorEnd;
        }
        return false;
    }

    /** Whether only the beginning of the entry was written to a preallocated file. */
    private static boolean endsInZeros(byte[] bytes, int at, int end) {
        int missing = end - lengthWithoutZeros(bytes);
        if (missing <= 0 || missing >= Integer.BYTES) {
            return missing > 0;
        }
        // The written part of the checksum must match, and a single differing bit is more likely a flipped one.
        int checked = end - Integer.BYTES;
        int difference =
                LogFormat.checksum(bytes, at, checked) ^ ByteBuffer.wrap(bytes).getInt(checked);
        return difference >>> (Byte.SIZE * missing) == 0 && Integer.bitCount(difference) > 1;
    }

    /** Whether a valid entry begins at or after this offset, which proves that the invalid one was not the last. */
    private static boolean hasEntry(byte[] bytes, int from) {
        for (int at = from; at < bytes.length; at++) {
            int end = bytes[at] == 0 ? -1 : LogFormat.end(bytes, at);
            int message = at + 1;
            while (message < bytes.length && bytes[message - 1] < 0) {
                message++;
            }
            if (end > message + Integer.BYTES && bytes[message] == FIRST_TAG && LogFormat.isIntact(bytes, at, end)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the last entry is intact except for its length field. A crash does not cause that. */
    private static boolean isIntactExceptLength(byte[] bytes, int at) {
        int written = lengthWithoutZeros(bytes);
        int last = Math.min(written + Integer.BYTES, bytes.length); // the checksum may end with zeros
        for (int end = Math.max(written, at + Integer.BYTES + 2); end <= last; end++) {
            for (int lengthBytes = 1; lengthBytes <= LogFormat.LONGEST_LENGTH; lengthBytes++) {
                int message = end - Integer.BYTES - at - lengthBytes;
                byte[] length = varint(message);
                if (message > 0 && length.length == lengthBytes) {
                    CRC32C crc = new CRC32C();
                    crc.update(length);
                    crc.update(bytes, at + lengthBytes, message);
                    if ((int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(end - Integer.BYTES)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static byte[] varint(int number) {
        byte[] bytes = new byte[LogFormat.LONGEST_LENGTH];
        int length = 0;
        int rest = number;
        while ((rest & ~0x7f) != 0) {
            bytes[length++] = (byte) ((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
        return Arrays.copyOf(bytes, length);
    }

    static int lengthWithoutZeros(byte[] bytes) {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
