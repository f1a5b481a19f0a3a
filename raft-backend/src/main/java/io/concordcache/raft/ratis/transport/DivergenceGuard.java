package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link DivergenceCheck} on each request of a leader before Ratis sees it. Ratis would reject the entries
 * forever but acknowledge heartbeats, and respond to a snapshot with "already installed".
 */
record DivergenceGuard(RaftServer.Division division, RatisStateMachine machine) {

    /** @throws IOException if this member has diverged, now or earlier */
    void check(AppendEntriesRequestProto request) throws IOException {
        DivergenceCheck check = currentCheck();
        judge(check, check.conflictIn(request), request.getLeaderTerm());
    }

    /** @throws IOException if this member has diverged, now or earlier */
    void check(InstallSnapshotRequestProto request) throws IOException {
        DivergenceCheck check = currentCheck();
        TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
        boolean conflicts = request.hasSnapshotChunk() && check.conflictsWith(last.getTerm(), last.getIndex());
        judge(check, conflicts ? last : null, request.getLeaderTerm());
    }

    private DivergenceCheck currentCheck() {
        RaftLog log = division.getRaftLog();
        TermIndex committed = log.getTermIndex(log.getLastCommittedIndex());
        // The log does not hold the last entry of a snapshot.
        return new DivergenceCheck(
                committed == null ? machine.getLastAppliedTermIndex() : committed, log::getTermIndex);
    }

    /** Reads the term after the commit index, so that entries of a newer leader never count against a deposed one. */
    private void judge(DivergenceCheck check, @Nullable TermIndex conflict, long leaderTerm) throws IOException {
        if (conflict != null && leaderTerm >= division.getInfo().getCurrentTerm()) {
            machine.diverged("its log has diverged: it committed entry "
                    + check.committed().getIndex() + " of term "
                    + check.committed().getTerm()
                    + ", but the leader of term " + leaderTerm + " has entry " + conflict.getIndex() + " of term "
                    + conflict.getTerm()
                    + ". A quorum lost acknowledged writes, as durability disk allows at a power loss");
        }
        String why = machine.divergence();
        if (why != null) {
            throw new IOException(why);
        }
    }
}
