package io.concordcache.raft.marshal.format;

import java.io.ObjectStreamConstants;
import java.nio.ByteBuffer;

/** Marks a serialization stream with a reset after its header, which readers of every release skip. Internal to Concord. */
public final class StreamMark {
    /** After the tag, the magic number and the version. */
    private static final int POSITION = 5;

    private StreamMark() {}

    public static boolean isIn(byte[] encoding) {
        return encoding.length > POSITION
                && encoding[0] == Tag.SERIALIZED
                && encoding[POSITION] == ObjectStreamConstants.TC_RESET;
    }

    public static byte[] removeFrom(byte[] encoding) {
        return ByteBuffer.allocate(encoding.length - 1)
                .put(encoding, 0, POSITION)
                .put(encoding, POSITION + 1, encoding.length - POSITION - 1)
                .array();
    }

    public static byte[] addTo(byte[] encoding) {
        return ByteBuffer.allocate(encoding.length + 1)
                .put(encoding, 0, POSITION)
                .put(ObjectStreamConstants.TC_RESET)
                .put(encoding, POSITION, encoding.length - POSITION)
                .array();
    }
}
