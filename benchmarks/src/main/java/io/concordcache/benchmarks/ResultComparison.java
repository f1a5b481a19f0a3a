package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Expresses results as ratios. Systems that run side by side slow each other down, so absolute times mean little; a
 * ratio cancels the shared effect.
 */
final class ResultComparison {
    private final Results results;

    private ResultComparison(Results results) {
        this.results = results;
    }

    /** Returns the sheets that have results, by name. */
    static Map<String, FigureTable> of(Results results) {
        ResultComparison comparison = new ResultComparison(results);
        Map<String, FigureTable> sheets = new LinkedHashMap<>();
        comparison.add(sheets, "others", comparison.others());
        comparison.add(sheets, "growth", comparison.growth());
        comparison.add(sheets, "heap", comparison.heap());
        return sheets;
    }

    private void add(Map<String, FigureTable> sheets, String name, List<Figure> figures) {
        if (!figures.isEmpty()) {
            sheets.put(name, FigureTable.now(results.setup().command(), figures));
        }
    }

    private static SeriesKey series(SystemUnderTest candidate, WorkloadStep step, WorkloadLocation place, int members) {
        return new SeriesKey(candidate, step.work(), step.type(), place, members, step.threads(), step.valueBytes());
    }

    /** Returns each clustered system's time for the same work, relative to Concord's time on the leader. */
    private List<Figure> others() {
        List<Figure> figures = new ArrayList<>();
        for (Results.Measured system : results.systems()) {
            for (WorkloadLocation place : List.of(
                    WorkloadLocation.LEADER,
                    WorkloadLocation.FOLLOWER,
                    WorkloadLocation.ANY,
                    WorkloadLocation.CLIENT)) {
                boolean isItsPlace = place == WorkloadLocation.CLIENT
                        || system.candidate().hasLeader() == (place != WorkloadLocation.ANY);
                if (system.candidate().isLocal() || !isItsPlace) {
                    continue;
                }
                String row = (system.candidate().title() + " " + system.version()).strip()
                        + (place.isOneOfSeveral() ? ", " + place : "");
                for (WorkloadStep step : WorkloadStep.CLUSTER) {
                    boolean isAll = step.work() == OperationType.MIXED
                            && (place == WorkloadLocation.LEADER || place == WorkloadLocation.ANY);
                    SeriesKey ours = series(
                            SystemUnderTest.CONCORD,
                            step,
                            isAll ? WorkloadLocation.ALL : WorkloadLocation.LEADER,
                            results.members());
                    SeriesKey theirs =
                            series(system.candidate(), step, isAll ? WorkloadLocation.ALL : place, results.members());
                    add(
                            figures,
                            row,
                            step.title(),
                            results.median(ours, Sample::perSecond),
                            results.median(theirs, Sample::perSecond));
                    if (step.work() == OperationType.PUT && step.threads() == 1) {
                        add(
                                figures,
                                row,
                                step.title() + ", median",
                                results.median(theirs, Sample::p50),
                                results.median(ours, Sample::p50));
                    }
                }
            }
        }
        return figures;
    }

    private static void add(
            List<Figure> figures, String row, String column, OptionalDouble figure, OptionalDouble unit) {
        if (figure.isPresent() && unit.isPresent()) {
            figures.add(new Figure(row, column, figure.getAsDouble() / unit.getAsDouble(), Unit.TIMES));
        }
    }

    /** Returns the median put latency of larger clusters, relative to three members. */
    private List<Figure> growth() {
        List<Figure> figures = new ArrayList<>();
        for (Results.Measured system : results.systems()) {
            OptionalDouble three = growth(system.candidate(), 3);
            for (int members : List.of(5, 7)) {
                OptionalDouble more = growth(system.candidate(), members);
                if (three.isPresent() && more.isPresent()) {
                    figures.add(new Figure(
                            system.candidate().title(),
                            members + " members",
                            more.getAsDouble() / three.getAsDouble(),
                            Unit.TIMES));
                }
            }
        }
        return figures;
    }

    /**
     * Uses only the last rounds, because in the earlier ones the three-member cluster shared the machine with other
     * systems.
     */
    private OptionalDouble growth(SystemUnderTest candidate, int members) {
        WorkloadStep put = new WorkloadStep(
                OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.ONE);
        List<Sample> samples =
                results.of(series(candidate, put, put.places(candidate).get(0), members));
        List<Sample> last =
                samples.subList(Math.max(0, samples.size() - results.setup().rounds()), samples.size());
        double[] sorted = last.stream().mapToDouble(Sample::p50).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((sorted[middle] + sorted[(sorted.length - 1) / 2]) / 2);
    }

    private List<Figure> heap() {
        return results.heaps().stream()
                .map(heap -> new Figure(
                        heap.candidate().title(),
                        String.format(Locale.ROOT, "%,d entries", heap.entries()),
                        heap.bytesPerEntry(),
                        Unit.BYTES))
                .toList();
    }
}
