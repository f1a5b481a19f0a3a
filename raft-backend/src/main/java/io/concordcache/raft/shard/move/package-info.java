/**
 * The protocol that moves hash slots and recovers shards, without clocks, threads or I/O.
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.shard.move;

import org.jspecify.annotations.NullMarked;
