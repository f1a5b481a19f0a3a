package io.concordcache.faults.transactions;

import io.concordcache.faults.transactions.Call.Read;
import io.concordcache.faults.transactions.Step.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The violations and the hit counts of a run. */
final class Findings {
    private static final int PRINTED_SCHEDULES = 3;

    enum Kind {
        WRONG_READ,
        WRONG_READ_AFTER_KILL,
        WRONG_OUTCOME,
        PUT_NOT_CACHED
    }

    private record Violation(Kind kind, String round, List<String> steps) {
        String title() {
            return kind + " in " + round;
        }
    }

    private final long seed;
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Read, Integer> hits = new EnumMap<>(Read.class);
    private final Map<Read, Integer> reads = new EnumMap<>(Read.class);

    Findings(long seed) {
        this.seed = seed;
    }

    void count(Read read, Result result) {
        Read method = read == Read.PAGE && result.version() != null ? Read.PLAIN : read;
        reads.merge(method, 1, Integer::sum);
        hits.merge(method, result.isHit() ? 1 : 0, Integer::sum);
    }

    double hitRatio(Read read) {
        return (double) hits.getOrDefault(read, 0) / reads.getOrDefault(read, 1);
    }

    void add(Kind kind, String round, List<String> steps) {
        violations.add(new Violation(kind, round, List.copyOf(steps)));
    }

    Set<Kind> kinds() {
        return violations.stream().map(Violation::kind).collect(Collectors.toSet());
    }

    String describe(String title, List<String> steps) {
        return title + ", -Dtransactions.seed=" + seed + "\n  " + String.join("\n  ", steps) + "\n";
    }

    String summary() {
        return violations.size() + " violations, reads " + reads + ", hits " + hits;
    }

    /** The shortest schedules, each up to its wrong step. */
    String shortReport() {
        return report(PRINTED_SCHEDULES);
    }

    String fullReport() {
        return report(violations.size());
    }

    private String report(int schedules) {
        return summary() + "\n"
                + violations.stream()
                        .sorted(Comparator.comparingInt(violation -> violation.steps.size()))
                        .limit(schedules)
                        .map(violation -> describe(violation.title(), violation.steps))
                        .collect(Collectors.joining());
    }
}
