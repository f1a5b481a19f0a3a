package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;

/** Supplies a Raft server's cluster id, and decides whether it may take part in elections. Called by any thread. */
public interface ClusterGuard {
    ClusterId clusterId();

    /**
     * Returns normally if the member may request or grant a vote. May block briefly after the start.
     *
     * @throws IOException if it may not
     */
    void awaitVoting() throws IOException;

    /** Called when the member's log has reached the term of a leader with this cluster id. */
    void following(ClusterId leader) throws IOException;
}
