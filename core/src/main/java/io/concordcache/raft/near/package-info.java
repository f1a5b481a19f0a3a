/**
 * Near caches: maps that share a byte limit, heap size estimates, and a client's entries of bounded staleness. Uses no
 * clock, thread or message; times and indexes are arguments. {@code docs/adr/0010-near-cache.md} explains why the bound
 * holds. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.near;

import org.jspecify.annotations.NullMarked;
