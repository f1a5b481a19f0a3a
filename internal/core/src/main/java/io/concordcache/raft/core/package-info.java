/**
 * The replicated state machine in plain Java: commands, their outcomes and changes, the replicated clock and the cache
 * state. It is deterministic: the same log entries in the same order give the same state, outcomes and changes on every
 * replica.
 *
 * <p>It depends only on {@code java.base} and uses no clock, randomness, threads, files or logging. Time is an
 * argument, chosen by the leader before replication. Concurrent collections are used only so that other threads can
 * read while the single writer applies entries.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.core;

import org.jspecify.annotations.NullMarked;
