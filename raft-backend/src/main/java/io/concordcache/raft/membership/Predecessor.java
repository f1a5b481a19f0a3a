package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.util.List;

/**
 * Binds an incarnation to the cluster of an earlier one that held data: it joins only that cluster, and never helps to
 * bootstrap another.
 *
 * @param contacts members of that cluster, as last known
 */
public record Predecessor(ClusterId clusterId, List<Member> contacts) {
    public Predecessor {
        contacts = List.copyOf(contacts);
    }
}
