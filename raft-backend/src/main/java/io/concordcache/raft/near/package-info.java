/**
 * Near caches: maps that share a byte limit, estimates of heap use, and a client's copies with a bound on their age. No clock,
 * thread or message; times and indexes are arguments. {@code docs/adr/0010-near-cache.md} says why the bound holds.
 */
@NullMarked
package io.concordcache.raft.near;

import org.jspecify.annotations.NullMarked;
