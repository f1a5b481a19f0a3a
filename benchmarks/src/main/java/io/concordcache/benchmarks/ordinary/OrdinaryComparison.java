package io.concordcache.benchmarks.ordinary;

import static java.util.Objects.requireNonNull;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.JarVersions;
import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Deployment;
import io.concordcache.benchmarks.statements.InMemoryDatabase;
import io.concordcache.benchmarks.statements.ObservedDatabase;
import io.concordcache.benchmarks.statements.Response;
import io.concordcache.benchmarks.statements.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/** Counts the statements and wrong answers of the ordinary model with each cache. */
public final class OrdinaryComparison {
    private static final List<Integer> WRITE_PERCENTS = List.of(1, 5);

    private final Map<CacheSetup, Map<Integer, Run>> runs = new EnumMap<>(CacheSetup.class);

    private OrdinaryComparison() {}

    /** Takes the output directory. */
    public static void main(String[] arguments) throws IOException {
        LogManager.getLogManager().reset();
        FigureTable table = measure(
                        InMemoryDatabase::new,
                        CacheSetup.NONE,
                        CacheSetup.SINGLE_NODE,
                        CacheSetup.CLIENT,
                        CacheSetup.AUTOMATIC,
                        CacheSetup.EHCACHE,
                        CacheSetup.EHCACHE_AUTO_EVICT,
                        CacheSetup.EHCACHE_MANUAL)
                .toTable();
        Files.writeString(Files.createDirectories(Path.of(arguments[0])).resolve("ordinary.tsv"), table.toText());
        System.out.println(table.toMarkdown());
    }

    static OrdinaryComparison measure(Supplier<ObservedDatabase> databases, CacheSetup... caches) {
        OrdinaryComparison comparison = new OrdinaryComparison();
        for (CacheSetup cache : caches) {
            comparison.runs.put(
                    cache, Deployment.measure(new ShopModel(cache), cache, databases, OrdinaryComparison::serve));
        }
        return comparison;
    }

    /** Returns a run for each share of writes. Reads alone warm the cache for the first run, and its check for the next. */
    private static Map<Integer, Run> serve(Deployment<Request> shop) {
        var _ = shop.serve(Traffic.everyPage());
        Map<Integer, Run> runs = new HashMap<>();
        for (int percent : WRITE_PERCENTS) {
            runs.put(
                    percent,
                    new Run(
                            shop.serve(Traffic.readOnlyPages()),
                            shop.serve(Traffic.mix(percent)),
                            shop.serve(Traffic.everyPage())));
        }
        return runs;
    }

    Run run(CacheSetup cache, int writePercent) {
        return requireNonNull(requireNonNull(runs.get(cache)).get(writePercent));
    }

    List<Response> wrongAnswers(CacheSetup cache, int writePercent) {
        return run(cache, writePercent).wrongAnswers(run(CacheSetup.NONE, writePercent));
    }

    private FigureTable toTable() {
        List<Figure> figures = new ArrayList<>();
        for (int percent : WRITE_PERCENTS) {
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
        return new Figure(row, cache.title(), (double) value, Unit.COUNT);
    }
}
