/**
 * A member's local replica: its directory, its state machine and Raft server, and their restarts. Internal: not part of
 * the public API.
 */
@NullMarked
package io.concordcache.raft.member.replica;

import org.jspecify.annotations.NullMarked;
