package io.concordcache.raft.marshal;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;

/** The bytes of one serialization stream, which its reader can inspect again, and continue after their end. */
final class GraphInput extends ByteArrayInputStream {
    private final ByteBuffer stored;

    GraphInput(byte[] bytes, int from, int length) {
        super(bytes, from, length);
        stored = ByteBuffer.wrap(bytes, from, length);
    }

    /** Returns the stream as it was stored, from its header on. */
    ByteBuffer stored() {
        return stored.duplicate();
    }

    /** Replaces the unread bytes. */
    void continueWith(byte[] bytes, int length) {
        buf = bytes;
        pos = 0;
        count = length;
    }
}
