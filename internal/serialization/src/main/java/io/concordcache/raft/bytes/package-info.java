/** Buffers and integer encodings shared by messages and stored objects. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.bytes;

import org.jspecify.annotations.NullMarked;
