package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;

/** Runs a schedule without a cache and with Concord, and compares all reads, failures, lock waits and the final rows. */
final class IsolationComparison {
    private final InterleavedNodes nodes;
    private final InterleavedModel model;

    IsolationComparison(InterleavedNodes nodes, InterleavedModel model) {
        this.nodes = nodes;
        this.model = model;
    }

    /** Where a hit may precede the snapshot, each transaction begins with a query. */
    Optional<Finding> findDifference(List<Event> events) {
        Consumer<SharedSessionContract> onBegin = nodes.hitsPrecedeSnapshot() ? this::takeSnapshot : session -> {};
        Transcript expected = ScheduleRunner.record(nodes, node -> nodes.reference(), onBegin, events);
        return compare(events, expected, ScheduleRunner.record(nodes, nodes::get, onBegin, events));
    }

    /** Adds no query, so overlapping transactions must take no hits. */
    Optional<Finding> findOutcomeDifference(List<Event> events) {
        return compare(events, recordUncached(events), ScheduleRunner.record(nodes, nodes::get, session -> {}, events));
    }

    Transcript recordUncached(List<Event> events) {
        return ScheduleRunner.record(nodes, node -> nodes.reference(), session -> {}, events);
    }

    /** Compares on one node, without the added query. A difference counts only if the other cache has none. */
    Optional<Finding> findDisadvantage(SessionFactory other, List<Event> events) {
        Transcript expected = recordUncached(events);
        return compare(events, expected, ScheduleRunner.record(nodes, node -> nodes.get(0), session -> {}, events))
                .filter(found -> ScheduleRunner.record(nodes, node -> other, session -> {}, events)
                        .mismatch(expected)
                        .isEmpty());
    }

    private void takeSnapshot(SharedSessionContract session) {
        session.createSelectionQuery(
                        "select sum(amount) from " + model.entities().get(0).getSimpleName(), Long.class)
                .getSingleResult();
    }

    private static Optional<Finding> compare(List<Event> events, Transcript expected, Transcript actual) {
        return expected.mismatch(actual).stream()
                .mapToObj(i -> new Finding(
                        events, "without a cache: " + expected.line(i) + "\n  with the cache:  " + actual.line(i)))
                .findFirst();
    }
}
