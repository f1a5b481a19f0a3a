package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;

/** Which cluster a Raft server belongs to, and whether it may take part in elections. Called by any thread. */
public interface ClusterGuard {
    ClusterId clusterId();

    /**
     * Returns if the member may ask for a vote or grant one; may block for a moment after the start.
     *
     * @throws IOException if it may not
     */
    void awaitVoting() throws IOException;

    /** The member's log has reached the term of a leader with this id. */
    void following(ClusterId leader) throws IOException;
}
