/**
 * The timers, executors, clocks and buffers that the threads of stores and adapters share.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.concurrent;

import org.jspecify.annotations.NullMarked;
