package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The chart of {@code docs/performance.md} that shows how the shop's latency depends on the state of its cache. */
final class CacheStateChart {
    private static final List<Summary.Row> STATES = List.of(
            new Summary.Row("warm", "application-pages", "warm: detail"),
            new Summary.Row("rarely used", "application-pages", "one request in 5 s: detail"),
            new Summary.Row("filling", "application-pages", "cold: detail"),
            new Summary.Row("empty", "application-pages", "empty cache: detail"));

    private CacheStateChart() {}

    static Chart of(Map<String, FigureTable> sheets) {
        return new Chart(
                "Median latency of a product page",
                "state of the cache",
                IntStream.range(0, STATES.size())
                        .mapToObj(i -> new Chart.Tick(i, STATES.get(i).title()))
                        .toList(),
                FigureFormatter::time,
                List.of(
                        line(sheets, "no cache", "map"),
                        line(sheets, "Concord client", "concord"),
                        line(sheets, "Concord member", "concord dashed"),
                        line(sheets, "Hazelcast", "hazelcast")));
    }

    private static Chart.Line line(Map<String, FigureTable> sheets, String column, String style) {
        List<Figure> figures = new Summary(STATES, List.of(new Summary.Column(column)))
                .of(sheets)
                .figures();
        return new Chart.Line(
                style,
                column,
                IntStream.range(0, figures.size())
                        .mapToObj(i -> new Chart.Point(i, figures.get(i).value()))
                        .toList());
    }
}
