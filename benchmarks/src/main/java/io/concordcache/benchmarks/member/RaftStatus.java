package io.concordcache.benchmarks.member;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A client's view of a Raft cluster.
 *
 * @param leader the leader's zero-based index; -1 during an election
 * @param entries the highest entry count of any member, over all caches
 * @param snapshotIndex the lowest snapshot index of any member
 * @param applied the applied index of each member; -1 if it does not respond
 */
public record RaftStatus(long term, int leader, long entries, long snapshotIndex, List<Long> applied) {
    public RaftStatus {
        applied = List.copyOf(applied);
    }

    /** The highest index that any member has applied. */
    public long highestApplied() {
        return Collections.max(applied);
    }

    String toLine() {
        return term + " " + leader + " " + entries + " " + snapshotIndex + " "
                + applied.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Parses a client's response to the {@code status} command. */
    public static RaftStatus of(String line) {
        List<Long> numbers =
                Arrays.stream(line.split(" ", -1)).map(Long::valueOf).toList();
        return new RaftStatus(
                numbers.get(0),
                numbers.get(1).intValue(),
                numbers.get(2),
                numbers.get(3),
                numbers.subList(4, numbers.size()));
    }
}
