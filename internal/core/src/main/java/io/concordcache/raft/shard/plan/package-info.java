/**
 * The current and the intended placement of hash slots, without clocks, threads or I/O. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.shard.plan;

import org.jspecify.annotations.NullMarked;
