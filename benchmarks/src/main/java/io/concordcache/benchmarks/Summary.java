package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The README's table: a few figures of the application benchmark, with titles that need no context. */
final class Summary {
    /** The name in its marker. It has no file of its own. */
    static final String NAME = "summary";

    private record Row(String title, String sheet, String source) {}

    private record Column(String title, String source) {}

    private static final List<Row> ROWS = List.of(
            new Row("stale pages served", "application", "stale"),
            new Row("SQL statements per request", "application-mix", "warm: SQL statements"),
            new Row("reading a product page, median", "application-pages", "warm: detail"),
            new Row("writing an order, median", "application-pages", "warm: checkout"),
            new Row("all requests, mean", "application-mix", "warm: mean latency"),
            new Row("all requests, p99", "application-mix", "warm: p99"));

    /** Concord is shown as a client, the role with the most round trips. */
    private static final List<Column> COLUMNS = List.of(
            new Column("no cache", "no cache"),
            new Column("Concord", "Concord client"),
            new Column("Ehcache, unclustered", "Ehcache"),
            new Column("Hazelcast, local cache", "Hazelcast"),
            new Column("Redisson", "Redisson"));

    private Summary() {}

    /** Selects the figures from the stored sheets, and fails if one is missing. */
    static FigureTable of(Map<String, FigureTable> sheets) {
        List<Figure> figures = new ArrayList<>();
        for (Row row : ROWS) {
            for (Column column : COLUMNS) {
                figures.add(figure(sheet(sheets, row.sheet()), row, column));
            }
        }
        FigureTable run = sheet(sheets, "application");
        return new FigureTable(run.date(), run.machine(), run.command(), run.configurations(), figures);
    }

    private static FigureTable sheet(Map<String, FigureTable> sheets, String name) {
        FigureTable sheet = sheets.get(name);
        if (sheet == null) {
            throw new IllegalArgumentException("the summary needs the figures '" + name + "'");
        }
        return sheet;
    }

    private static Figure figure(FigureTable sheet, Row row, Column column) {
        return sheet.figures().stream()
                .filter(each -> each.row().equals(row.source()) && each.column().equals(column.source()))
                .map(each -> new Figure(row.title(), column.title(), each.value(), each.unit(), each.caveat()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the summary needs '%s' of '%s' in the figures '%s'"
                        .formatted(row.source(), column.source(), row.sheet())));
    }
}
