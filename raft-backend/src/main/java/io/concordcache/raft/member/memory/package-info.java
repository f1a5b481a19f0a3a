/**
 * The memory budget of the replicated data: write admission and eviction on the leader. Internal: not part of the
 * public API.
 */
@NullMarked
package io.concordcache.raft.member.memory;

import org.jspecify.annotations.NullMarked;
