package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;

/**
 * Decodes a command that was reassembled from chunks, so that the core does not depend on the wire format. Must be a
 * pure function.
 */
@FunctionalInterface
public interface CommandReader {
    /** Decodes a command. Throws if the bytes are not a command known to this release, which stops the replica. */
    Command read(Bytes bytes);
}
