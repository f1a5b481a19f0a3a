/** Reads from the local replica, and the barrier that makes them linearizable. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.member.read;

import org.jspecify.annotations.NullMarked;
