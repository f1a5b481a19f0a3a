/**
 * Near caches: maps that share a byte limit, heap size estimates, and a client's entries under a sub-lease or with bounded
 * staleness. Uses no clock, thread or message; times and indexes are arguments. See {@code docs/adr/0010-near-cache.md} and
 * {@code docs/adr/0023-sub-leases.md}. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.near;

import org.jspecify.annotations.NullMarked;
