package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.Chart;
import io.concordcache.benchmarks.FigureFormatter;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Percentiles;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** Turns the measurements into tables and a chart, leaving out what was not measured. */
final class Report {
    private static final List<Integer> PERCENTILES = List.of(10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 99);

    private final Measurements measurements;
    private final Set<Column> columns;

    Report(Measurements measurements, Set<Column> columns) {
        this.measurements = measurements;
        this.columns = columns;
    }

    /** Returns the figures by the name of their file. */
    Map<String, List<Figure>> tables() {
        Map<String, List<Figure>> tables = new LinkedHashMap<>();
        tables.put("application-mix", mix());
        tables.put("application-pages", pages());
        tables.put("application-transactions", transactions());
        tables.put(
                "application-transaction-costs",
                Scenario.of(Scenario.Kind.TRANSACTION).stream()
                        .flatMap(scenario -> costs(scenario).stream())
                        .toList());
        tables.put("application", summary());
        tables.values().removeIf(List::isEmpty);
        return tables;
    }

    private List<Figure> summary() {
        List<Figure> figures =
                new ArrayList<>(row(Scenario.WARM, "mean latency", Unit.NANOSECONDS, Samples::meanNanos));
        figures.addAll(ratios(Scenario.WARM, "SQL statements", Samples::statements));
        for (Scenario scenario : Scenario.of(Scenario.Kind.MIX)) {
            figures.addAll(ratios(scenario, "time", Samples::meanNanos));
        }
        figures.addAll(ratios(Scenario.WARM, "time of a checkout", median(Action.CHECKOUT)));
        figures.addAll(worst(
                "worst reading page in any state: time",
                Scenario.of(Scenario.Kind.MIX, Scenario.Kind.PAGE),
                Traffic.READING_PAGES));
        figures.addAll(worst(
                "worst read of 100 entities: time",
                Scenario.of(Scenario.Kind.TRANSACTION),
                List.of(Action.READ_BUNDLE, Action.FIND_PARTS, Action.QUERY_PARTS)));
        figures.addAll(row("all requests", Unit.COUNT, column -> measurements.total(column, Samples::count)));
        figures.addAll(row("stale", Unit.COUNT, column -> measurements.total(column, Samples::stale)));
        figures.addAll(row("failed", Unit.COUNT, column -> measurements.total(column, Samples::failed)));
        return figures;
    }

    private List<Figure> worst(String title, List<Scenario> scenarios, List<Action> actions) {
        return row(
                title,
                Unit.TIMES,
                column -> scenarios.stream()
                        .flatMapToDouble(scenario -> actions.stream()
                                .mapToDouble(action -> measurements.ratio(scenario, column, median(action))))
                        .filter(Double::isFinite)
                        .max()
                        .orElse(Double.NaN));
    }

    private List<Figure> mix() {
        List<Figure> figures = new ArrayList<>();
        for (Scenario scenario : Scenario.of(Scenario.Kind.MIX)) {
            figures.addAll(row(scenario, "mean latency", Unit.NANOSECONDS, Samples::meanNanos));
            for (Column column : columns) {
                Histogram latencies = measurements.of(scenario, column).latencies();
                if (latencies.getTotalCount() > 0) {
                    figures.add(Percentiles.figure(scenario.title + ": p99", column.title(), latencies, 99));
                }
            }
            figures.addAll(costs(scenario));
            figures.addAll(errors(scenario));
        }
        Scenario.of(Scenario.Kind.CHECK).forEach(scenario -> figures.addAll(errors(scenario)));
        return figures;
    }

    private List<Figure> errors(Scenario scenario) {
        List<Figure> figures = new ArrayList<>(row(scenario, "stale pages", Unit.COUNT, Samples::stale));
        if (columns.stream()
                .anyMatch(column -> measurements.of(scenario, column).failed() > 0)) {
            figures.addAll(row(scenario, "failed requests", Unit.COUNT, Samples::failed));
        }
        return figures;
    }

    private List<Figure> costs(Scenario scenario) {
        List<Figure> figures = new ArrayList<>(row(scenario, "SQL statements", Unit.NUMBER, Samples::statements));
        figures.addAll(row(scenario, "waits", Unit.NUMBER, Samples::waits));
        figures.addAll(row(scenario, "messages", Unit.NUMBER, Samples::packetsPerRequest));
        return figures;
    }

    private List<Figure> pages() {
        List<Figure> figures = new ArrayList<>();
        for (Scenario scenario : Scenario.of(Scenario.Kind.MIX, Scenario.Kind.PAGE)) {
            for (Action page : Traffic.PAGES) {
                figures.addAll(row(scenario, page.name().toLowerCase(Locale.ROOT), Unit.NANOSECONDS, median(page)));
            }
        }
        return figures;
    }

    private List<Figure> transactions() {
        List<Figure> figures = new ArrayList<>();
        for (Scenario scenario : Scenario.of(Scenario.Kind.TRANSACTION)) {
            figures.addAll(row(
                    scenario.title,
                    Unit.NANOSECONDS,
                    column -> measurements.of(scenario, column).medianNanos()));
        }
        return figures;
    }

    private static ToDoubleFunction<Samples> median(Action action) {
        return samples -> samples.only(action).medianNanos();
    }

    private List<Figure> ratios(Scenario scenario, String title, ToDoubleFunction<Samples> statistic) {
        return row(
                scenario.title + ": " + title, Unit.TIMES, column -> measurements.ratio(scenario, column, statistic));
    }

    private List<Figure> row(Scenario scenario, String title, Unit unit, ToDoubleFunction<Samples> statistic) {
        return row(scenario.title + ": " + title, unit, column -> {
            Samples samples = measurements.of(scenario, column);
            return samples.count() == 0 ? Double.NaN : statistic.applyAsDouble(samples);
        });
    }

    private List<Figure> row(String title, Unit unit, ToDoubleFunction<Column> value) {
        return columns.stream()
                .map(column -> new Figure(title, column.title(), value.applyAsDouble(column), unit))
                .filter(figure -> Double.isFinite(figure.value()))
                .toList();
    }

    Chart chart() {
        return new Chart(
                "Latency of the shop's requests with a warm cache",
                "percentile",
                PERCENTILES.stream()
                        .map(percentile -> new Chart.Tick(percentile, percentile.toString()))
                        .toList(),
                FigureFormatter::time,
                columns.stream().map(this::line).toList());
    }

    private Chart.Line line(Column column) {
        Histogram latencies = measurements.of(Scenario.WARM, column).latencies();
        String style = switch (column) {
            case NONE -> "map";
            case SINGLE -> "concord dotted";
            case MEMBER -> "concord dashed";
            case CLIENT, AWAITED, LEASED, WATCHING -> "concord";
            case EHCACHE, HAZELCAST, REDISSON -> column.toString();
        };
        return new Chart.Line(
                style,
                column.title(),
                PERCENTILES.stream()
                        .map(percentile ->
                                new Chart.Point(percentile, (double) latencies.getValueAtPercentile(percentile)))
                        .filter(point -> point.y() > 0)
                        .toList());
    }
}
