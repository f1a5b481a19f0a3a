/** Sends the leader's log and snapshots to followers, and advances the commit index. Internal. */
@NullMarked
package io.concordcache.raft.ratis.replication;

import org.jspecify.annotations.NullMarked;
