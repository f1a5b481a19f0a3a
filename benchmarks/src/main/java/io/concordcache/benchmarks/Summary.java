package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A few stored figures from several files, with titles that need no context. A summary has no file of its own. */
record Summary(List<Row> rows, List<Column> columns) {
    record Row(String title, String sheet, String source) {}

    /** A column, with the titles that it has in the files. */
    record Column(String title, List<String> sources) {
        Column(String title) {
            this(title, List.of(title));
        }
    }

    /** Concord is shown as a client, the kind of node with the most round trips. */
    private static final List<Column> CACHES = List.of(
            new Column("no cache"),
            new Column("Concord", List.of("Concord client", "Concord, two clients")),
            new Column("Ehcache"),
            new Column("Hazelcast"));

    private static final List<Row> SHOP = List.of(
            new Row("shop: stale pages served", "application", "stale"),
            new Row("shop: product page, warm cache", "application-pages", "warm: detail"),
            new Row("shop: product page, empty cache", "application-pages", "empty cache: detail"),
            new Row("shop: writing an order", "application-pages", "warm: checkout"));

    /** Returns the README's table: the helpdesk at each measured share of writes, and then the shop. */
    static FigureTable ofReadme(Map<String, FigureTable> sheets) {
        Stream<Row> helpdesk = sheet(sheets, "helpdesk").figures().stream()
                .map(Figure::row)
                .distinct()
                .filter(row -> row.matches("\\d+ % writes"))
                .map(row -> new Row("helpdesk: statements per request, " + row, "helpdesk", row));
        return new Summary(Stream.concat(helpdesk, SHOP.stream()).toList(), CACHES).of(sheets);
    }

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
                .filter(each ->
                        each.row().equals(row.source()) && column.sources().contains(each.column()))
                .map(each -> new Figure(row.title(), column.title(), each.value(), each.unit(), each.caveat()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the summary needs '%s' of '%s' in the figures '%s'"
                        .formatted(row.source(), column.title(), row.sheet())));
    }
}
