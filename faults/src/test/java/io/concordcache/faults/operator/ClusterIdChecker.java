package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds a second cluster by the ids under which writes were acknowledged. */
final class ClusterIdChecker {
    /** A write that a member of this cluster acknowledged. */
    record Ack(String clusterId, String member, long beganNanos, long endedNanos) {}

    private ClusterIdChecker() {}

    /**
     * Checks that clusters follow each other without overlap.
     *
     * @param bootstraps how many clusters there may have been
     */
    static Optional<Violation> judge(List<Ack> acks, int bootstraps) {
        Map<String, Ack> firsts = new LinkedHashMap<>();
        acks.stream()
                .sorted(Comparator.comparingLong(Ack::endedNanos))
                .forEach(ack -> firsts.putIfAbsent(ack.clusterId, ack));
        for (Ack ack : acks) {
            for (Ack successor : firsts.values()) {
                if (firsts.get(ack.clusterId).endedNanos < successor.endedNanos
                        && successor.endedNanos < ack.beganNanos) {
                    return violation(describe(ack) + " acknowledged a write after " + describe(successor) + " had");
                }
            }
        }
        return firsts.size() <= bootstraps
                ? Optional.empty()
                : violation("expected at most " + bootstraps + ", but writes were acknowledged by "
                        + firsts.values().stream()
                                .map(ClusterIdChecker::describe)
                                .toList());
    }

    private static String describe(Ack ack) {
        return ack.member + " of cluster " + ack.clusterId;
    }

    private static Optional<Violation> violation(String evidence) {
        return Optional.of(new Violation(Invariant.ONE_CLUSTER, evidence));
    }
}
