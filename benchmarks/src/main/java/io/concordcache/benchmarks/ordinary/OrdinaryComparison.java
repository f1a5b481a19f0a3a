package io.concordcache.benchmarks.ordinary;

import static java.util.Objects.requireNonNull;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.JarVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/** Counts the statements and wrong answers of the ordinary model with each cache. */
public final class OrdinaryComparison {
    private final Map<CacheSetup, Map<Integer, Run>> runs = new EnumMap<>(CacheSetup.class);

    private OrdinaryComparison() {}

    /** Takes the output directory. */
    public static void main(String[] arguments) throws IOException {
        LogManager.getLogManager().reset();
        FigureTable table = measure(InMemoryDatabase::new, CacheSetup.values()).toTable();
        Files.writeString(Files.createDirectories(Path.of(arguments[0])).resolve("ordinary.tsv"), table.toText());
        System.out.println(table.toMarkdown());
    }

    static OrdinaryComparison measure(Supplier<ShopDatabase> databases, CacheSetup... caches) throws IOException {
        OrdinaryComparison comparison = new OrdinaryComparison();
        for (CacheSetup cache : caches) {
            try (ShopDatabase database = databases.get()) {
                comparison.runs.put(cache, cache.measure(database));
            }
        }
        return comparison;
    }

    Run run(CacheSetup cache, int writePercent) {
        return requireNonNull(requireNonNull(runs.get(cache)).get(writePercent));
    }

    List<Response> wrongAnswers(CacheSetup cache, int writePercent) {
        return run(cache, writePercent).wrongAnswers(run(CacheSetup.NONE, writePercent));
    }

    private FigureTable toTable() {
        List<Figure> figures = new ArrayList<>();
        for (int percent : CacheSetup.WRITE_PERCENTS) {
            String row = percent + " % writes: ";
            for (CacheSetup cache : runs.keySet()) {
                figures.add(
                        count(row + "SQL statements", cache, run(cache, percent).statements()));
                figures.add(count(
                        row + "selects among them", cache, run(cache, percent).selects()));
                figures.add(count(
                        row + "wrong answers",
                        cache,
                        wrongAnswers(cache, percent).size()));
            }
        }
        return FigureTable.now(
                "benchmarks/run --application --ordinary",
                List.of(
                        "Hibernate " + JarVersions.find("hibernate-core-") + ", H2 " + JarVersions.find("h2-"),
                        "Ehcache " + JarVersions.find("ehcache-")
                                + ": JCache, unbounded heap tier, by reference, not clustered"),
                figures);
    }

    private static Figure count(String row, CacheSetup cache, long value) {
        return new Figure(row, cache.title, (double) value, Unit.COUNT);
    }
}
