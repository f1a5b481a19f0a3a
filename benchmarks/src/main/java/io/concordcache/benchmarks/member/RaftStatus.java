package io.concordcache.benchmarks.member;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a client sees of a Raft cluster.
 *
 * @param leader number of the leader, from 0; -1 during an election
 * @param entries in all caches of the member that has most
 * @param snapshotIndex the lowest of all members
 * @param applied the applied index of each member; -1 for one that does not answer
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

    /** Reads a client's answer to the command {@code status}. */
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
