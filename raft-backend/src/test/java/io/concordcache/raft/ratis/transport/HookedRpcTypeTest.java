package io.concordcache.raft.ratis.transport;

import static io.concordcache.raft.ratis.transport.HookedRpcType.leaderCommit;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** A follower must not commit entries of its own that the leader has not compared with its log. */
class HookedRpcTypeTest {
    private static LogEntryProto entry(long index) {
        return LogEntryProto.newBuilder().setTerm(2).setIndex(index).build();
    }

    /** The follower's entry 0 may be that of an earlier leader. */
    @Test
    void aHeartbeatWithoutAPreviousEntryCommitsNothing() {
        assertThat(leaderCommit(9, List.of(), null)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    }

    @Test
    void aHeartbeatCommitsUpToItsPreviousEntry() {
        assertThat(leaderCommit(9, List.of(), TermIndex.valueOf(2, 4))).isEqualTo(4);
        assertThat(leaderCommit(3, List.of(), TermIndex.valueOf(2, 4))).isEqualTo(3);
    }

    @Test
    void aRequestCommitsUpToItsLastEntry() {
        assertThat(leaderCommit(9, List.of(entry(0), entry(1)), null)).isEqualTo(1);
        assertThat(leaderCommit(5, List.of(entry(5), entry(6)), TermIndex.valueOf(2, 4)))
                .isEqualTo(5);
    }
}
