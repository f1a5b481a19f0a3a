/**
 * Eviction from caches that exceed their bounds. The leader chooses the victims, and the log replicates their removal.
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.evict;

import org.jspecify.annotations.NullMarked;
