package io.concordcache.raft.ratis.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;

/** Gives the tests of other packages the leader's reading of a heartbeat's reply. */
public final class HeartbeatReplies {
    private HeartbeatReplies() {}

    /** Returns the match index of a follower that has committed its whole log. */
    public static long matched(long lastIndex, long leaderStable) {
        AppendEntriesReplyProto reply = AppendEntriesReplyProto.newBuilder()
                .setMatchIndex(-1)
                .setFollowerCommit(lastIndex)
                .build();
        return LinkAppender.matched(reply, lastIndex + 1, leaderStable);
    }
}
