package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.jmh.BoundedCaches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Converts JMH's CSV output ({@code -rf csv}) into figures for the performance page. */
final class JmhResults {
    private static final List<String> NANOSECONDS = List.of("ns/op", "us/op", "ms/op", "s/op");
    private static final int BENCHMARK = 0;
    private static final int SCORE = 4;
    private static final int ERROR = 5;
    private static final int UNIT = 6;
    private static final List<SystemUnderTest> PEERS = List.of(
            SystemUnderTest.CAFFEINE_NATIVE,
            SystemUnderTest.CAFFEINE_REFERENCE,
            SystemUnderTest.CACHE2K_REFERENCE,
            SystemUnderTest.EHCACHE_REFERENCE);

    private final Map<String, Double> nanos = new LinkedHashMap<>();
    private final Set<String> settled = new HashSet<>();

    private JmhResults(String csv) {
        for (String line : csv.lines().skip(1).toList()) {
            String[] cells = line.replace("\"", "").split(",", -1);
            String benchmark = cells[BENCHMARK].replaceFirst(".*\\.(?=\\w+\\.\\w+(:|$))", "");
            List<String> parameters = Arrays.stream(cells)
                    .skip(UNIT + 1L)
                    .filter(cell -> !cell.isEmpty())
                    .toList();
            String name = benchmark + " " + String.join(" ", parameters);
            double score = Double.parseDouble(cells[SCORE]);
            nanos.put(name, score * Math.pow(1000, NANOSECONDS.indexOf(cells[UNIT])));
            if (Double.parseDouble(cells[ERROR]) <= Rounds.TOLERANCE * score) {
                settled.add(name);
            }
        }
    }

    /** Takes the JMH result file, the figures file to write, and the command that was run. */
    public static void main(String[] arguments) throws IOException {
        List<Figure> figures = figures(Files.readString(Path.of(arguments[0])));
        List<String> configurations = PEERS.stream()
                .map(peer ->
                        peer.title() + " " + JarVersions.find(peer.artifact()) + ": " + BoundedCaches.describe(peer))
                .toList();
        Files.writeString(
                Path.of(arguments[1]),
                FigureTable.now(arguments[2], configurations, figures).toText());
    }

    static List<Figure> figures(String csv) {
        JmhResults results = new JmhResults(csv);
        List<Figure> figures = new ArrayList<>();
        results.add(figures, "`get`", "Concord", "OneJvm.get CONCORD STRING");
        for (SystemUnderTest peer : PEERS) {
            results.add(figures, "`get`", peer.title(), "OneJvm.get " + peer.name() + " STRING");
        }
        String more = "annotated method hit, overhead over `get`";
        results.add(figures, more, "Concord", "AnnotatedHit.annotated CONCORD", "AnnotatedHit.get CONCORD");
        results.add(
                figures,
                more,
                "Caffeine by reference",
                "AnnotatedHit.annotated CAFFEINE_REFERENCE",
                "AnnotatedHit.get CAFFEINE_REFERENCE");
        String ehcache = SystemUnderTest.EHCACHE_REFERENCE.title();
        results.add(figures, "Hibernate: cached `find`", "Concord", "WarmFind.find MEMBER_1");
        results.add(figures, "Hibernate: cached `find`", ehcache, "WarmFind.find EHCACHE");
        for (int entities : new int[] {1, 100}) {
            String row = "Hibernate: transaction with " + entities + (entities == 1 ? " update" : " updates");
            results.add(figures, row, "Concord", "Update.update MEMBER_1 " + entities);
            results.add(figures, row, ehcache, "Update.update EHCACHE " + entities);
        }
        String start = "Hibernate: first session factory of a JVM";
        results.add(figures, start, "Concord", "FactoryStart.start ALONE");
        results.add(figures, start, ehcache, "FactoryStart.start EHCACHE");
        results.add(figures, start, "no cache", "FactoryStart.start NONE");
        return figures;
    }

    /** Adds a result minus the given baselines, or nothing if it was not measured. */
    private void add(List<Figure> figures, String row, String column, String result, String... less) {
        Double whole = nanos.get(result);
        if (whole != null) {
            double value = whole;
            for (String part : less) {
                value -= Objects.requireNonNull(nanos.get(part), part);
            }
            figures.add(new Figure(row, column, value, Unit.NANOSECONDS)
                    .unsettledIf(!settled.contains(result) || !settled.containsAll(List.of(less))));
        }
    }
}
