/**
 * The immutable values that describe the shards of a cluster and the hash slots that each owns. They use only {@code
 * core.value}.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.core.shard;

import org.jspecify.annotations.NullMarked;
