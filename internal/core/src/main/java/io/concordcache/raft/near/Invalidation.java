package io.concordcache.raft.near;

import io.concordcache.raft.core.value.Slot;
import java.util.List;

/**
 * Instructs a client to remove near-cache entries. The client acknowledges it afterwards, even if it no longer has the
 * lease.
 *
 * @param client the recipient
 * @param lease the lease under which the client cached the entries
 * @param number identifies this invalidation in the acknowledgement
 * @param keys the keys to invalidate; may be empty
 * @param caches the ids of the caches to invalidate entirely; may be empty
 * @param everything whether the lease is revoked, with all entries cached under it
 */
public record Invalidation(
        String client, long lease, long number, List<Slot> keys, List<Long> caches, boolean everything) {}
