/**
 * The placement of hash slots and the move protocol, without clocks, threads or I/O. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.shard.plan;

import org.jspecify.annotations.NullMarked;
