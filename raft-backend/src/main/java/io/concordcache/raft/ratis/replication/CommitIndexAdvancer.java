package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.ratis.log.MemberLog;
import java.util.Arrays;
import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Advances the leader's commit index to what a quorum has stored (Raft, section 5.3), on the thread that receives the
 * acknowledgement. Rare cases are left to Ratis: its own entries, membership changes and leadership transfers.
 */
public final class CommitIndexAdvancer {
    private final RaftServer.Division server;
    private final MemberLog log;
    private final FollowerTracker followers;

    public CommitIndexAdvancer(RaftServer.Division server, MemberLog log, FollowerTracker followers) {
        this.server = server;
        this.log = log;
        this.followers = followers;
    }

    /** Commits as much as possible. Returns false if Ratis must commit the rest. */
    public boolean commit() {
        DivisionInfo info = server.getInfo();
        long term = info.getCurrentTerm();
        RaftConfiguration members = server.getRaftConf();
        Collection<RaftPeer> voters = members.getCurrentPeers();
        if (!info.isLeader() || voters.isEmpty() || !members.getPreviousPeers().isEmpty()) {
            return false;
        }
        long[] written = new long[voters.size()];
        int i = 0;
        for (RaftPeer voter : voters) {
            written[i++] = voter.getId().equals(server.getId())
                    ? log.getFlushIndex()
                    : followers.matching(voter.getId(), term);
        }
        Arrays.sort(written);
        long majority = written[(written.length - 1) / 2];
        // Still leader in the same term means leader throughout, so all indexes read above belong to this term.
        return info.isLeader() && info.getCurrentTerm() == term && !log.commit(majority, term);
    }

    /**
     * Returns whether an entry that is appended now may be committed with a single copy. That includes joint consensus on the way to
     * one voter, because the entry may outlast it uncommitted.
     */
    public boolean mayCommitAlone() {
        return server.getRaftConf().getCurrentPeers().size() == 1;
    }

    /** Returns whether this is the only voter, so that no acknowledgement will trigger a commit. */
    public boolean isOnlyVoter() {
        RaftConfiguration members = server.getRaftConf();
        return members.getCurrentPeers().size() == 1
                && members.getPreviousPeers().isEmpty();
    }
}
