/**
 * Sends the leader's log and snapshots to followers, and advances the commit index. Internal: not part of the public
 * API.
 */
@NullMarked
package io.concordcache.raft.ratis.replication;

import org.jspecify.annotations.NullMarked;
