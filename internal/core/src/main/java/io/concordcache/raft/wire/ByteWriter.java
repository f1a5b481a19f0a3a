package io.concordcache.raft.wire;

import io.concordcache.raft.bytes.ByteOutput;
import io.concordcache.raft.core.value.Bytes;
import java.nio.charset.StandardCharsets;

/** Writes messages, log entries and snapshots. */
final class ByteWriter extends ByteOutput<ByteWriter> {
    ByteWriter(int capacity) {
        super(capacity);
    }

    void writeBytes(Bytes value) {
        writeBytes(value.unwrap());
    }

    void writeString(String value) {
        writeBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    private void writeBytes(byte[] value) {
        writeVarLong(value.length);
        writeRaw(value);
    }

    @Override
    protected RuntimeException tooLarge() {
        return new ArithmeticException("more than 2 GiB cannot be encoded");
    }
}
