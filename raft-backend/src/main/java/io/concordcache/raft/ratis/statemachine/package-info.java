/** The Ratis state machine: applies committed entries and takes snapshots. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.ratis.statemachine;

import org.jspecify.annotations.NullMarked;
