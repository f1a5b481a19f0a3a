package io.concordcache.raft.lease;

import io.concordcache.raft.core.Slot;
import java.util.List;

/**
 * What a member tells a client to drop. The client answers when it has, also if the lease is none of its own any more.
 *
 * @param client who is told
 * @param lease under which the client may hold copies of it
 * @param number of this drop, by which it is confirmed
 * @param keys whose copies go; may be empty
 * @param caches ids of caches of which all copies go; may be empty
 * @param everything whether the lease ends, with all copies under it
 */
public record Invalidation(
        String client, long lease, long number, List<Slot> keys, List<Long> caches, boolean everything) {}
