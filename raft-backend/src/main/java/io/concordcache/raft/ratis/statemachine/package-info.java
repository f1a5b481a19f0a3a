/** The Ratis state machine: applies committed entries and takes snapshots. Internal. */
@NullMarked
package io.concordcache.raft.ratis.statemachine;

import org.jspecify.annotations.NullMarked;
