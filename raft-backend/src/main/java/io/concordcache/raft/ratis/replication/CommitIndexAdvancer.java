package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.ratis.log.MemberLog;
import java.util.Arrays;
import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Commits what a majority of the members has in its log, on the thread of the leader that hears of it: Raft, 5.3. What comes
 * seldom is left to Ratis: entries of its own, members that change, and a leader that hands over.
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

    /** Commits what it can; returns whether nothing is left to Ratis. */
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
        // Who leads now in the term of before has led all the time, so all that was looked at is of this term.
        return info.isLeader() && info.getCurrentTerm() == term && !log.commit(majority, term);
    }

    /** Whether there is no other member, so that nobody answers to what is appended. */
    public boolean isAlone() {
        RaftConfiguration members = server.getRaftConf();
        return members.getCurrentPeers().size() == 1
                && members.getPreviousPeers().isEmpty();
    }
}
