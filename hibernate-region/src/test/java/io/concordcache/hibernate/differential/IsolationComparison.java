package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import java.util.List;
import java.util.Optional;

/** Runs a schedule without a cache and with Concord, and compares all reads, failures, lock waits and the final rows. */
final class IsolationComparison {
    private final InterleavedNodes nodes;
    private final InterleavedModel model;

    IsolationComparison(InterleavedNodes nodes, InterleavedModel model) {
        this.nodes = nodes;
        this.model = model;
    }

    Optional<Finding> findDifference(List<Event> events) {
        return compare(events, recordUncached(events), ScheduleRunner.record(nodes, nodes::get, events));
    }

    Transcript recordUncached(List<Event> events) {
        return ScheduleRunner.record(nodes, node -> nodes.reference(), events);
    }

    private static Optional<Finding> compare(List<Event> events, Transcript expected, Transcript actual) {
        return expected.mismatch(actual).stream()
                .mapToObj(i -> new Finding(
                        events, "without a cache: " + expected.line(i) + "\n  with the cache:  " + actual.line(i)))
                .findFirst();
    }
}
