package io.concordcache.faults;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The results of one or more runs. Times are milliseconds since the start of the run.
 *
 * @param repeat the command that repeats the run
 * @param leases the read lease durations; null in older reports
 * @param judged the number of key groups checked, one per group and generation
 * @param snapshots the number of snapshots installed from a leader
 * @param transactions the totals of the Hibernate applications
 * @param events the number of changes that listeners received; {@code gaps} counts notifications of missed changes
 */
record RunReport(
        List<Long> seeds,
        String repeat,
        int members,
        int clients,
        @Nullable String leases,
        double seconds,
        List<Injected> faults,
        Operations operations,
        long judged,
        long events,
        long gaps,
        Transactions transactions,
        int leaderChanges,
        int snapshots,
        List<Anomaly> anomalies,
        List<Growth> growth) {
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /**
     * An injected fault.
     *
     * @param target the affected processes
     * @param recoveredMillis when all processes had served a linearizable read after the fault
     * @param note details, or empty
     */
    record Injected(
            long seed,
            int number,
            String kind,
            String target,
            long beganMillis,
            long healedMillis,
            long recoveredMillis,
            String note) {
        long recoveryMillis() {
            return recoveredMillis - healedMillis;
        }
    }

    RunReport {
        if (transactions == null) { // parsed from an older report
            transactions = Transactions.NONE;
        }
    }

    /**
     * The totals of the applications that use the cluster as Hibernate's second-level cache.
     *
     * @param committed write transactions known to have committed
     * @param reads reads of rows, collections and query results
     * @param hits second-level and query cache hits, where known
     * @param stale reads whose result was not the database's state at any time during the read
     */
    record Transactions(long committed, long reads, long hits, long stale) {
        static final Transactions NONE = new Transactions(0, 0, 0, 0);

        Transactions and(Transactions other) {
            return new Transactions(
                    committed + other.committed, reads + other.reads, hits + other.hits, stale + other.stale);
        }
    }

    /**
     * Call counts by outcome.
     *
     * @param conditionFailed completed, but the condition did not hold
     * @param notDone known to have had no effect
     */
    record Operations(long ok, long conditionFailed, long notDone, long unknown, Map<String, Long> byKind) {
        long all() {
            return ok + conditionFailed + notDone + unknown;
        }

        /** Returns the number of calls whose result the checker saw. */
        long answered() {
            return ok + conditionFailed;
        }

        Operations and(Operations other) {
            Map<String, Long> both = new TreeMap<>(byKind);
            other.byKind.forEach((kind, count) -> both.merge(kind, count, Long::sum));
            return new Operations(
                    ok + other.ok,
                    conditionFailed + other.conditionFailed,
                    notDone + other.notDone,
                    unknown + other.unknown,
                    both);
        }
    }

    /**
     * A failed check.
     *
     * @param kind {@code violation}, {@code unknown} if the checker gave up, or another category
     */
    record Anomaly(long seed, String kind, String where, long atMillis, String what) {}

    /**
     * The growth of one resource of a process, by linear regression.
     *
     * @param laterPerHour the rate in the second half of the run
     */
    record Growth(
            String process, String what, int samples, double first, double last, double perHour, double laterPerHour) {}

    boolean isGood() {
        return anomalies.isEmpty();
    }

    /** Merges two reports. */
    RunReport and(RunReport other) {
        return new RunReport(
                join(seeds, other.seeds),
                repeat + "; " + other.repeat,
                members,
                clients,
                Stream.of(leases, other.leases)
                        .filter(Objects::nonNull)
                        .flatMap(each -> Arrays.stream(each.split(", ")))
                        .distinct()
                        .collect(Collectors.joining(", ")),
                seconds + other.seconds,
                join(faults, other.faults),
                operations.and(other.operations),
                judged + other.judged,
                events + other.events,
                gaps + other.gaps,
                transactions.and(other.transactions),
                leaderChanges + other.leaderChanges,
                snapshots + other.snapshots,
                join(anomalies, other.anomalies),
                join(growth, other.growth));
    }

    private static <T> List<T> join(List<T> some, List<T> others) {
        List<T> all = new ArrayList<>(some);
        all.addAll(others);
        return all;
    }

    String json() {
        return GSON.toJson(this);
    }

    static RunReport parse(String json) {
        return GSON.fromJson(json, RunReport.class);
    }

    /** Returns the percentile of sorted values; {@code part} is from 0 to 1. */
    static long percentile(long[] sorted, double part) {
        return sorted.length == 0 ? 0 : sorted[(int) Math.min(sorted.length - 1L, (long) (part * sorted.length))];
    }

    /** Returns a one-line summary. */
    String summary() {
        long[] recovery = recoveries(faults);
        return String.format(
                Locale.ROOT,
                "%d faults of %d kinds, %s operations (%.2f %% of unknown outcome), %s key groups checked, %s transactions"
                        + " and %s reads by Hibernate, %d of them stale, recovery p50 %,d ms, max %,d ms, %d leader changes, %d snapshots installed, %d anomalies",
                faults.size(),
                faults.stream().map(Injected::kind).distinct().count(),
                ReportText.count(operations.all()),
                100.0 * operations.unknown / Math.max(1, operations.all()),
                ReportText.count(judged),
                ReportText.count(transactions.committed()),
                ReportText.count(transactions.reads()),
                transactions.stale(),
                percentile(recovery, 0.5),
                percentile(recovery, 1),
                leaderChanges,
                snapshots,
                anomalies.size());
    }

    private static long[] recoveries(List<Injected> of) {
        return of.stream().mapToLong(Injected::recoveryMillis).sorted().toArray();
    }

    String markdown() {
        StringBuilder text = new StringBuilder("# Faults\n\n");
        text.append(isGood() ? "Passed: " : "**Failed**: ").append(summary()).append(".\n\n");
        text.append("| | |\n|---|---|\n");
        row(text, "members, clients", members + ", " + clients);
        row(text, "read leases", Objects.requireNonNullElse(leases, ""));
        row(text, "seconds", String.format(Locale.ROOT, "%,.0f", seconds));
        row(text, "seeds", seeds.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        row(text, "operations", ReportText.count(operations.all()));
        row(text, "… done", ReportText.count(operations.ok()));
        row(text, "… done, condition did not hold", ReportText.count(operations.conditionFailed()));
        row(text, "… failed without effect", ReportText.count(operations.notDone()));
        row(text, "… of unknown outcome", ReportText.count(operations.unknown()));
        operations.byKind().forEach((kind, count) -> row(text, "… " + kind, ReportText.count(count)));
        row(text, "events received, gaps reported", ReportText.count(events) + ", " + ReportText.count(gaps));
        row(text, "Hibernate write transactions", ReportText.count(transactions.committed()));
        row(text, "… reads", ReportText.count(transactions.reads()));
        row(text, "… cache hits", ReportText.count(transactions.hits()));
        row(text, "… stale reads", ReportText.count(transactions.stale()));
        text.append(
                "\n## Faults by kind\n\nRecovery, in milliseconds: from the end of the fault until every process has"
                        + " answered a linearizable read.\n\n");
        text.append("| fault | description | count | recovery p50 | max |\n|---|---|--:|--:|--:|\n");
        byKind().forEach((kind, of) -> {
            long[] recovery = recoveries(of);
            text.append("| `")
                    .append(kind)
                    .append("` | ")
                    .append(description(kind))
                    .append(" | ");
            text.append(of.size())
                    .append(" | ")
                    .append(percentile(recovery, 0.5))
                    .append(" | ");
            text.append(percentile(recovery, 1)).append(" |\n");
        });
        long[] all = recoveries(faults);
        text.append("| all | | ")
                .append(all.length)
                .append(" | ")
                .append(percentile(all, 0.5))
                .append(" | ");
        text.append(percentile(all, 1)).append(" |\n");
        List<Injected> noted =
                faults.stream().filter(fault -> !fault.note.isEmpty()).toList();
        if (!noted.isEmpty()) {
            text.append("\n## Fault details\n\n| fault | details |\n|---|---|\n");
            noted.forEach(fault -> row(text, fault.number + " `" + fault.kind + "` " + fault.target, fault.note));
        }
        if (!growth.isEmpty()) {
            text.append(
                    "\n## Resource growth\n\n| process | resource | samples | first | last | per hour | in the second half |\n"
                            + "|---|---|--:|--:|--:|--:|--:|\n");
            for (Growth each : growth) {
                text.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %d | %,.0f | %,.0f | %+,.0f | %+,.0f |%n",
                        each.process,
                        each.what,
                        each.samples,
                        each.first,
                        each.last,
                        each.perHour,
                        each.laterPerHour));
            }
        }
        if (!isGood()) {
            text.append("\n## Anomalies\n");
            for (Anomaly each : anomalies) {
                text.append("\n### ")
                        .append(each.kind)
                        .append(", ")
                        .append(each.where)
                        .append(", at ");
                text.append(ReportText.count(each.atMillis))
                        .append(" ms of seed ")
                        .append(each.seed);
                text.append("\n\n```\n").append(each.what).append("\n```\n");
            }
        }
        return text.toString();
    }

    private Map<String, List<Injected>> byKind() {
        Map<String, List<Injected>> byKind = new LinkedHashMap<>();
        for (Fault.Kind kind : Fault.Kind.values()) {
            List<Injected> of = faults.stream()
                    .filter(fault -> fault.kind.equals(kind.text()))
                    .toList();
            if (!of.isEmpty()) {
                byKind.put(kind.text(), of);
            }
        }
        return byKind;
    }

    private static String description(String kind) {
        return Arrays.stream(Fault.Kind.values())
                .filter(each -> each.text().equals(kind))
                .findFirst()
                .orElseThrow()
                .description();
    }

    private static void row(StringBuilder text, String what, String value) {
        text.append("| ").append(what).append(" | ").append(value).append(" |\n");
    }
}
