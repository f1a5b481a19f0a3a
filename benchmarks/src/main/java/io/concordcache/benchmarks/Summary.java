package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The README's tables: a few figures of the application benchmark, with titles that need no context. They have no files of their own. */
record Summary(List<Row> rows, List<Column> columns) {
    record Row(String title, String sheet, String source) {}

    record Column(String title, String source) {}

    private static final Column NO_CACHE = new Column("no cache", "no cache");
    private static final Column HAZELCAST = new Column("Hazelcast, local cache", "Hazelcast");

    /** Concord is shown as a client, the kind of node with the most round trips. */
    private static final Column CONCORD = new Column("Concord", "Concord client");

    static final Summary ONE_USER = new Summary(
            List.of(
                    new Row("stale pages served", "application", "stale"),
                    new Row("SQL statements per request", "application-mix", "warm: SQL statements"),
                    new Row("reading a product page, median", "application-pages", "warm: detail"),
                    new Row("writing an order, median", "application-pages", "warm: checkout"),
                    new Row("all requests, mean", "application-mix", "warm: mean latency"),
                    new Row("all requests, p99", "application-mix", "warm: p99")),
            List.of(
                    NO_CACHE,
                    CONCORD,
                    new Column("Ehcache, unclustered", "Ehcache"),
                    HAZELCAST,
                    new Column("Redisson", "Redisson")));

    private static final Summary MANY_USERS = new Summary(
            List.of(
                    new Row("stale pages served", "users", "stale"),
                    new Row("throughput", "users", "full load: throughput"),
                    new Row("a write, median", "users", "full load: median write"),
                    new Row("all requests, p99", "users", "full load: p99"),
                    new Row("all buy one product: throughput", "users", "hot row: throughput"),
                    new Row("all buy one product: p99", "users", "hot row: p99"),
                    new Row("the same at 350 requests a second: p99", "users", "hot row at a fixed rate: p99")),
            List.of(NO_CACHE, CONCORD, HAZELCAST));

    static final Map<String, Summary> BY_MARKER = Map.of("summary", ONE_USER, "summary-users", MANY_USERS);

    /** Selects the figures from the stored sheets, and fails if one is missing. */
    FigureTable of(Map<String, FigureTable> sheets) {
        List<Figure> figures = new ArrayList<>();
        for (Row row : rows) {
            for (Column column : columns) {
                figures.add(figure(sheet(sheets, row.sheet()), row, column));
            }
        }
        FigureTable run = sheet(sheets, rows.get(0).sheet());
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
