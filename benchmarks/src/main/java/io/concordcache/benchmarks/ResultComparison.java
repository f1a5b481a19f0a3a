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
import java.util.function.ToDoubleFunction;

/**
 * Expresses results as ratios. Systems that run side by side slow each other down, so absolute times are rough; a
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
            List<String> configurations = results.systems().stream()
                    .filter(system -> figures.stream()
                            .anyMatch(figure ->
                                    figure.row().startsWith(system.candidate().title())))
                    .map(system -> system.candidate().configuration(system.version()))
                    .toList();
            sheets.put(name, FigureTable.now(results.setup().command(), configurations, figures));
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
                    if (results.of(ours).isEmpty() || results.of(theirs).isEmpty()) {
                        continue;
                    }
                    figures.add(ratio(row, step.title(), ours, theirs, Sample::perSecond));
                    if (step.work() == OperationType.PUT && step.threads() == 1) {
                        figures.add(ratio(row, step.title() + ", median", theirs, ours, Sample::p50));
                    }
                }
            }
        }
        figures.addAll(reference());
        return figures;
    }

    /** Returns the absolute figures of Concord's leader, which give the ratios a scale. */
    private List<Figure> reference() {
        String row = "1× in absolute terms";
        List<Figure> figures = new ArrayList<>();
        for (WorkloadStep step : WorkloadStep.CLUSTER) {
            WorkloadLocation place = step.places(SystemUnderTest.CONCORD).get(0);
            SeriesKey ours = series(SystemUnderTest.CONCORD, step, place, results.members());
            if (results.of(ours).isEmpty()) {
                continue;
            }
            figures.add(results.rounds(ours, Sample::perSecond).figure(row, step.title(), Unit.PER_SECOND));
            if (step.equals(WorkloadStep.PUT)) {
                figures.add(results.rounds(ours, Sample::p50).figure(row, step.title() + ", median", Unit.NANOSECONDS));
            }
        }
        return figures;
    }

    private Figure ratio(
            String row, String column, SeriesKey numerator, SeriesKey denominator, ToDoubleFunction<Sample> figure) {
        Rounds above = results.rounds(numerator, figure);
        Rounds below = results.rounds(denominator, figure);
        return new Figure(row, column, above.median() / below.median(), Unit.TIMES)
                .unsettledIf(!above.isSettled() || !below.isSettled());
    }

    /** Returns the median put latency of larger clusters, relative to three members. */
    private List<Figure> growth() {
        List<Figure> figures = new ArrayList<>();
        for (Results.Measured system : results.systems()) {
            Rounds three = growth(system.candidate(), 3);
            for (int members : List.of(5, 7)) {
                Rounds more = growth(system.candidate(), members);
                if (!three.values().isEmpty() && !more.values().isEmpty()) {
                    double ratio = more.median() / three.median();
                    figures.add(new Figure(system.candidate().title(), members + " members", ratio, Unit.TIMES)
                            .unsettledIf(!three.isSettled() || !more.isSettled()));
                }
            }
        }
        return figures;
    }

    /**
     * Uses only the last rounds, because in the earlier ones the three-member cluster shared the machine with other
     * systems.
     */
    private Rounds growth(SystemUnderTest candidate, int members) {
        WorkloadStep put = new WorkloadStep(
                OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.ONE);
        List<Sample> samples =
                results.of(series(candidate, put, put.places(candidate).get(0), members));
        List<Sample> last =
                samples.subList(Math.max(0, samples.size() - results.setup().rounds()), samples.size());
        return new Rounds(last.stream().map(Sample::p50).toList());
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
