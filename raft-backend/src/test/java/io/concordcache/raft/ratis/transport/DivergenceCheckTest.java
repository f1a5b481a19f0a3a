package io.concordcache.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** Logs are lists of terms. */
class DivergenceCheckTest {
    private static final int LEADER_TERM = 4;

    /** A follower that has committed all of this log, and compacted it before an index. */
    private static DivergenceCheck follower(List<Integer> log, int firstKept) {
        int last = log.size() - 1;
        return new DivergenceCheck(
                TermIndex.valueOf(log.get(last), last),
                index -> index < firstKept ? null : TermIndex.valueOf(log.get((int) index), index));
    }

    private static AppendEntriesRequestProto append(List<Integer> log, int from, int to) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder();
        if (from > 0) {
            request.setPreviousLog(
                    TermIndex.valueOf(log.get(from - 1), from - 1).toProto());
        }
        for (int index = from; index < to; index++) {
            request.addEntries(
                    LogEntryProto.newBuilder().setTerm(log.get(index)).setIndex(index));
        }
        return request.build();
    }

    /** All logs of up to five entries with terms before that of the leader. */
    private static List<List<Integer>> logs() {
        List<List<Integer>> logs = new ArrayList<>(List.of(List.of(1), List.of(2), List.of(3)));
        for (int i = 0; logs.get(i).size() < 5; i++) {
            List<Integer> log = logs.get(i);
            for (int term = log.get(log.size() - 1); term < LEADER_TERM; term++) {
                logs.add(with(log, term));
            }
        }
        return logs;
    }

    private static List<Integer> with(List<Integer> log, int term) {
        List<Integer> longer = new ArrayList<>(log);
        longer.add(term);
        return longer;
    }

    /** Log Matching: two logs that share an entry agree on all before it. */
    private static boolean canCoexist(List<Integer> one, List<Integer> other) {
        boolean differed = false;
        for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
            boolean same = one.get(i).equals(other.get(i));
            if (same && differed) {
                return false;
            }
            differed |= !same;
        }
        return true;
    }

    @Test
    void findsAConflictExactlyIfTheLeaderLacksACommittedEntry() {
        for (List<Integer> committed : logs()) {
            for (List<Integer> inherited : logs()) {
                if (!canCoexist(committed, inherited)) {
                    continue;
                }
                List<Integer> leader = with(inherited, LEADER_TERM);
                boolean isComplete = leader.size() > committed.size()
                        && leader.subList(0, committed.size()).equals(committed);
                for (int firstKept = 0; firstKept <= committed.size(); firstKept++) {
                    DivergenceCheck check = follower(committed, firstKept);
                    // The follower's rejections move the leader to the entry after the committed ones, or to the end of
                    // its own log.
                    int next = Math.min(committed.size(), leader.size());
                    assertThat(check.conflictIn(append(leader, next, next)) == null)
                            .as("%s against %s", committed, leader)
                            .isEqualTo(isComplete);
                    for (int from = 0; isComplete && from <= leader.size(); from++) {
                        assertThat(check.conflictIn(append(leader, from, leader.size())))
                                .isNull();
                    }
                }
            }
        }
    }

    @Test
    void aShorterLogConflictsAtTheFirstEntryOfTheNewTerm() {
        DivergenceCheck compacted = follower(List.of(1, 1, 1, 1, 1), 5);
        assertThat(compacted.conflictIn(append(List.of(1, 1, 2), 2, 3))).isEqualTo(TermIndex.valueOf(2, 2));
    }

    @Test
    void anOlderTermAfterTheCommittedEntriesConflicts() {
        assertThat(follower(List.of(1, 2), 0).conflictsWith(1, 7)).isTrue();
    }

    @Test
    void aFollowerThatHasCommittedNothingNeverConflicts() {
        DivergenceCheck empty = new DivergenceCheck(TermIndex.INITIAL_VALUE, index -> null);
        assertThat(empty.conflictIn(append(List.of(1, 2), 0, 2))).isNull();
    }
}
