package io.concordcache.raft.wire;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import java.nio.ByteBuffer;

/** Encodes single commands for tests. */
public final class EncodedCommands {
    private EncodedCommands() {}

    /** Returns the form that is split into chunks, in an array of its exact size. */
    public static Bytes of(Command command) {
        ByteBuffer bytes = CommandCodec.encodeLargeCommand(command);
        byte[] exact = new byte[bytes.remaining()];
        bytes.get(exact);
        return Bytes.wrap(exact);
    }
}
