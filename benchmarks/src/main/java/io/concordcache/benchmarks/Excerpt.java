package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import java.util.List;
import java.util.Map;

/**
 * The part of a long table that {@code docs/benchmarks.md} shows: the rows that help to choose a cache, including those
 * in which Concord does worst. The page links to the file with the others.
 */
record Excerpt(List<String> rows, List<String> omittedColumns) {
    private static final String AWAITED = "Concord client, `await-unlock=true`";

    /** A table that is not listed here is shown whole. */
    static final Map<String, Excerpt> BY_SHEET = Map.of(
            "ordinary",
            rows(
                    "1 % writes: SQL statements",
                    "1 % writes: wrong answers", "5 % writes: SQL statements", "5 % writes: wrong answers"),
            "application",
            rows(
                    "warm: mean latency",
                    "warm: SQL statements",
                    "cold: time",
                    "restart of the instances: time",
                    "restart of the servers: time",
                    "worst reading page in any state: time",
                    "all requests",
                    "stale"),
            "application-mix",
            rows("warm: p99", "cold: p99", "restart of the servers: p99").without("Ehcache", "Hazelcast", "Redisson"),
            "application-pages",
            rows("warm: detail", "empty cache: detail", "warm: checkout", "restart of the instances: checkout"),
            "application-transactions",
            rows(
                    "the collection, read a second time",
                    "`findMultiple` of 100, nothing cached",
                    "insert of 100 with assigned ids"),
            "round-trips",
            rows(
                            "round trips of a checkout",
                            "round trips to lock and update a row",
                            "round trips of an insert into an unqueried table",
                            "a query and 20 stateless updates",
                            "the same, on elements of a cached collection",
                            "eight users update one row, per commit")
                    .without(AWAITED),
            "users",
            rows(
                            "fresh JVMs: throughput",
                            "full load: throughput",
                            "full load: p99",
                            "full load: CPU time per request, instance 1",
                            "hot row: p99",
                            "hot row at a fixed rate: p99",
                            "no failure: throughput",
                            "one server hangs for 3 s: longest write",
                            "all servers hang for 6 s: throughput",
                            "all servers hang for 6 s: longest read",
                            "all servers hang for 6 s: longest write",
                            "all servers hang for 6 s: failed",
                            "an instance is killed: longest write",
                            "stale")
                    .without(AWAITED),
            "objects",
            rows(
                            "`Integer` key, `String` value",
                            "order as records, ten lines",
                            "order as beans, ten lines",
                            "10 posts and 6 tags, many to many")
                    .without("member", "Kryo deserialization only"),
            "adapters",
            rows("`Integer` key, `String` value", "10 posts and 6 tags, many to many")
                    .without("`@CacheResult`, member", "`@Cacheable`, member", "session, member"),
            "heap",
            rows("Concord", "Hazelcast", "Infinispan", "Caffeine native", "Ehcache on heap"));

    private static Excerpt rows(String... rows) {
        return new Excerpt(List.of(rows), List.of());
    }

    private Excerpt without(String... columns) {
        return new Excerpt(rows, List.of(columns));
    }

    /** Selects the figures, and fails if a row is missing. */
    FigureTable of(FigureTable sheet) {
        List<Figure> figures = rows.stream()
                .flatMap(row -> figures(sheet, row).stream())
                .filter(figure -> !omittedColumns.contains(figure.column()))
                .toList();
        return new FigureTable(sheet.date(), sheet.machine(), sheet.command(), sheet.configurations(), figures);
    }

    private static List<Figure> figures(FigureTable sheet, String row) {
        List<Figure> figures = sheet.figures().stream()
                .filter(figure -> figure.row().equals(row))
                .toList();
        if (figures.isEmpty()) {
            throw new IllegalArgumentException("the figures of '" + sheet.command() + "' have no row '" + row + "'");
        }
        return figures;
    }
}
