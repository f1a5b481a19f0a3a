package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Converts JMH's CSV output ({@code -rf csv}) into figures for the performance page. */
final class JmhResults {
    private static final List<String> NANOSECONDS = List.of("ns/op", "us/op", "ms/op", "s/op");
    private static final int BENCHMARK = 0;
    private static final int SCORE = 4;
    private static final int UNIT = 6;

    private final Map<String, Double> nanos = new LinkedHashMap<>();

    private JmhResults(String csv) {
        for (String line : csv.lines().skip(1).toList()) {
            String[] cells = line.replace("\"", "").split(",", -1);
            String benchmark = cells[BENCHMARK].replaceFirst(".*\\.(?=\\w+\\.\\w+(:|$))", "");
            List<String> parameters = Arrays.stream(cells)
                    .skip(UNIT + 1L)
                    .filter(cell -> !cell.isEmpty())
                    .toList();
            nanos.put(
                    benchmark + " " + String.join(" ", parameters),
                    Double.parseDouble(cells[SCORE]) * Math.pow(1000, NANOSECONDS.indexOf(cells[UNIT])));
        }
    }

    /** Takes the JMH result file, the figures file to write, and the command that was run. */
    public static void main(String[] arguments) throws IOException {
        List<Figure> figures = figures(Files.readString(Path.of(arguments[0])));
        Files.writeString(
                Path.of(arguments[1]), FigureTable.now(arguments[2], figures).toText());
    }

    static List<Figure> figures(String csv) {
        JmhResults results = new JmhResults(csv);
        List<Figure> figures = new ArrayList<>();
        results.add(figures, "`get`", "Concord", "OneJvm.get CONCORD STRING");
        results.add(figures, "`get`", "Caffeine by reference", "OneJvm.get CAFFEINE_REFERENCE STRING");
        String more = "annotated method hit, overhead over `get`";
        results.add(figures, more, "Concord", "AnnotatedHit.annotated CONCORD", "AnnotatedHit.get CONCORD");
        results.add(
                figures,
                more,
                "Caffeine by reference",
                "AnnotatedHit.annotated CAFFEINE_REFERENCE",
                "AnnotatedHit.get CAFFEINE_REFERENCE");
        for (int member = 1; member <= 3; member++) {
            results.add(figures, "Hibernate: cached `find`", "Concord", "WarmFind.find MEMBER_" + member);
        }
        results.add(figures, "Hibernate: cached `find`", "Ehcache", "WarmFind.find EHCACHE");
        for (int entities : new int[] {1, 100}) {
            results.add(
                    figures,
                    "Hibernate: cache overhead of a transaction with " + entities
                            + (entities == 1 ? " update" : " updates"),
                    "Concord",
                    "Update.update:p0.50 MEMBER_1 " + entities,
                    "Update.update:p0.50 NONE " + entities);
        }
        String start = "Hibernate: first session factory of a JVM";
        results.add(figures, start, "Concord", "FactoryStart.start ALONE");
        results.add(figures, start, "Ehcache", "FactoryStart.start EHCACHE");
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
            figures.add(new Figure(row, column, value, Unit.NANOSECONDS));
        }
    }
}
