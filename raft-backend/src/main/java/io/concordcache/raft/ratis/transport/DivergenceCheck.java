package io.concordcache.raft.ratis.transport;

import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the leader's log contradicts what a follower has committed. Raft rules that out (Leader Completeness,
 * section 5.4), unless a quorum lost acknowledged entries, as durability {@code disk} allows at a power loss.
 *
 * <p>Terms never decrease along a log, so the last committed entry also bounds the terms of compacted entries. A leader
 * with a shorter log is detected by the first entry of its own term. The result holds only for a leader whose term is
 * not older than the follower's: a deposed leader may legitimately have other entries.
 *
 * @param committed an entry that the follower has committed, the later the better
 * @param log the follower's entry at an index, null if it is compacted
 */
record DivergenceCheck(TermIndex committed, LongFunction<@Nullable TermIndex> log) {

    /** Whether no log can hold both this entry of the leader and the committed entries. */
    boolean conflictsWith(long term, long index) {
        if (index > committed.getIndex()) {
            return term < committed.getTerm();
        }
        TermIndex own = index == committed.getIndex() ? committed : log.apply(index);
        return own == null ? term > committed.getTerm() : term != own.getTerm();
    }

    /** The first conflicting entry that the request carries or follows, null for none. */
    @Nullable
    TermIndex conflictIn(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()
                && conflictsWith(
                        request.getPreviousLog().getTerm(),
                        request.getPreviousLog().getIndex())) {
            return TermIndex.valueOf(request.getPreviousLog());
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            if (conflictsWith(entry.getTerm(), entry.getIndex())) {
                return TermIndex.valueOf(entry);
            }
            if (entry.getIndex() > committed.getIndex()) {
                break; // the terms after it are no lower
            }
        }
        return null;
    }
}
