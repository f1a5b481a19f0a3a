/**
 * Read leases, with which members serve linearizable reads from their own replica and clients from their near cache,
 * without a request. The package uses no clock, threads, files or logging; times and indexes are arguments. See
 * {@code docs/adr/0009-read-leases.md} and {@code docs/adr/0023-sub-leases.md}. The client's side is in {@code raft.near}.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.lease;

import org.jspecify.annotations.NullMarked;
