package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A table of the README or of {@code docs/performance.md}: a few stored figures, with titles that need no context. A
 * summary has no file of its own.
 */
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
                    new Row("a product page, warm cache", "application-pages", "warm: detail"),
                    new Row("a product page, empty cache", "application-pages", "empty cache: detail"),
                    new Row("writing an order", "application-pages", "warm: checkout")),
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

    private static final Summary OUTAGE = new Summary(
            List.of(
                    new Row("throughput without a failure", "users", "no failure: throughput"),
                    new Row("throughput around the outage", "users", "all servers hang for 6 s: throughput"),
                    new Row("longest read", "users", "all servers hang for 6 s: longest read"),
                    new Row("longest write", "users", "all servers hang for 6 s: longest write"),
                    new Row("failed requests", "users", "all servers hang for 6 s: failed"),
                    new Row("stale pages served", "users", "all servers hang for 6 s: stale")),
            List.of(
                    new Column("default settings", "Concord client"),
                    new Column("with the outbox lease", "Concord client, outbox lease")));

    private static final Summary HITS = new Summary(
            List.of(
                    new Row("a string", "objects", "`Integer` key, `String` value"),
                    new Row("an order of immutable records", "objects", "order as records, ten lines"),
                    new Row("an order of mutable beans", "objects", "order as beans, ten lines"),
                    new Row("a page of 50 DTOs", "objects", "page of 50 DTOs")),
            List.of(
                    new Column("Concord", "client"),
                    new Column("Hazelcast near cache, by value", "Hazelcast near cache, by value"),
                    new Column("Ehcache, by reference", "Ehcache on heap")));

    static final Map<String, Summary> BY_MARKER =
            Map.of("summary", ONE_USER, "summary-users", MANY_USERS, "summary-outage", OUTAGE, "summary-hits", HITS);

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
