/**
 * Administers the shards of a cluster, and runs the coordinator that moves hash slots between them. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.shard;

import org.jspecify.annotations.NullMarked;
