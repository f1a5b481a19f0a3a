package io.concordcache.benchmarks.hibernate;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.JarVersions;
import io.concordcache.benchmarks.Rounds;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.hibernate.SessionFactory;

/**
 * Times each {@link Operation} with a single node and with Ehcache. Within a JVM the two alternate in short slices, so that they share its compiled code and the
 * machine's noise. A slice includes the wait for its background work.
 */
public final class OverheadComparison {
    private static final String FORK = "--fork";
    private static final int FORKS = 3;
    private static final int MAX_PHASES = 15;
    private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long QUIET_COMPILER_MILLIS = 1_500;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** The nanoseconds for one run of an operation with each cache. */
    private record Times(Operation operation, double concord, double ehcache, double ratio) {
        static Times parse(String line) {
            String[] cells = line.split(" ", -1);
            return new Times(
                    Operation.valueOf(cells[0]),
                    Double.parseDouble(cells[1]),
                    Double.parseDouble(cells[2]),
                    Double.parseDouble(cells[3]));
        }
    }

    private OverheadComparison() {}

    /** Takes the directory for the results. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments[0].equals(FORK)) {
            measure();
            return;
        }
        List<Times> forks = new ArrayList<>();
        for (int fork = 1; fork <= FORKS; fork++) {
            System.err.println("fork " + fork + " of " + FORKS);
            forks.addAll(fork());
        }
        List<Figure> figures = new ArrayList<>();
        for (Operation each : Operation.values()) {
            figures.add(
                    rounds(forks, each, Times::concord).figure(each.title, "Concord single node", Unit.NANOSECONDS));
            figures.add(rounds(forks, each, Times::ehcache).figure(each.title, "Ehcache on heap", Unit.NANOSECONDS));
            figures.add(rounds(forks, each, Times::ratio).figure(each.title, "ratio", Unit.TIMES));
        }
        FigureTable table = FigureTable.now(
                "benchmarks/run --hibernate",
                List.of(
                        "Hibernate " + JarVersions.find("hibernate-core-") + ", H2 " + JarVersions.find("h2-"),
                        "Ehcache " + JarVersions.find("ehcache-") + ": JCache, unbounded heap tier, by reference"),
                figures);
        Files.writeString(Files.createDirectories(Path.of(arguments[0])).resolve("hibernate.tsv"), table.toText());
        System.out.println(table.toMarkdown());
    }

    private static Rounds rounds(List<Times> all, Operation operation, ToDoubleFunction<Times> value) {
        return new Rounds(all.stream()
                .filter(each -> each.operation == operation)
                .map(value::applyAsDouble)
                .toList());
    }

    private static List<Times> fork() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms1g",
                        "-Xmx1g",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OverheadComparison.class.getName(),
                        FORK)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("a fork has failed: " + output);
        }
        return output.lines().map(Times::parse).toList();
    }

    private static void measure() throws IOException {
        try (SessionFactoryFixture concord = new SessionFactoryFixture(CacheKind.ALONE);
                SessionFactoryFixture ehcache = new SessionFactoryFixture(CacheKind.EHCACHE)) {
            concord.fill();
            ehcache.fill();
            List<Times> slices = firstQuietPhase(concord.factory(), ehcache.factory());
            for (Operation each : Operation.values()) {
                System.out.printf(
                        Locale.ROOT,
                        "%s %.0f %.0f %.3f%n",
                        each,
                        rounds(slices, each, Times::concord).median(),
                        rounds(slices, each, Times::ehcache).median(),
                        rounds(slices, each, Times::ratio).median());
            }
        }
    }

    /** All phases in which the JIT compiler is still busy are the warm-up. On two cores, that takes minutes. */
    private static List<Times> firstQuietPhase(SessionFactory concord, SessionFactory ehcache) {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        for (int phase = 1; ; phase++) {
            long before = compiler.getTotalCompilationTime();
            List<Times> slices = alternate(concord, ehcache);
            long millis = compiler.getTotalCompilationTime() - before;
            if (millis <= QUIET_COMPILER_MILLIS || phase == MAX_PHASES) {
                System.err.println("measured phase " + phase + ", with " + millis + " ms of compilation");
                return slices;
            }
        }
    }

    private static List<Times> alternate(SessionFactory concord, SessionFactory ehcache) {
        List<Times> slices = new ArrayList<>();
        for (long began = System.nanoTime(); System.nanoTime() - began < PHASE_NANOS; ) {
            for (Operation each : Operation.values()) {
                double own = slice(each, concord);
                double other = slice(each, ehcache);
                slices.add(new Times(each, own, other, own / other));
            }
        }
        return slices;
    }

    private static double slice(Operation operation, SessionFactory factory) {
        long nanos = 0;
        long runs = 0;
        while (nanos < SLICE_NANOS) {
            if (runs == 0 || operation.fillsCache()) {
                operation.prepare(factory);
                SessionFactoryFixture.settle(factory);
            }
            long began = System.nanoTime();
            for (int run = 0; run < Operation.RUNS; run++) {
                operation.run(factory, run);
            }
            if (operation.fillsCache()) {
                SessionFactoryFixture.settle(factory);
            }
            nanos += System.nanoTime() - began;
            runs += Operation.RUNS;
        }
        return (double) nanos / runs;
    }
}
