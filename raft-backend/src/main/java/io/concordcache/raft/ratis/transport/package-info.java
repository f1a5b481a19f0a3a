/**
 * Plugs Concord's links into Ratis' RPC layer, and checks a follower's incoming entries. Internal: not part of the
 * public API.
 */
@NullMarked
package io.concordcache.raft.ratis.transport;

import org.jspecify.annotations.NullMarked;
