package io.concordcache.benchmarks.startup;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from process start until the first {@code put} returns. Prints it, writes {@code start.tsv}, and
 * lists the runtime jars with their sizes. Takes the class path, the dependency tree file, and the directory for the
 * CDS archive and the figures.
 */
final class StartupBenchmark {
    private static final int RUNS = 10;
    private static final long END_SECONDS = 60;
    private static final double MEGABYTE = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;

    /** A set of JVM options and the times measured with it. */
    private record Variant(String name, List<String> options, List<Double> seconds) {
        Variant(String name, List<String> options) {
            this(name, options, new ArrayList<>());
        }
    }

    private final String classPath;

    private StartupBenchmark(String classPath) {
        this.classPath = classPath;
    }

    public static void main(String[] args) throws Exception {
        StartupBenchmark startUp = new StartupBenchmark(args[0]);
        Path archive = Files.createDirectories(Path.of(args[2])).resolve("classes.jsa");
        Files.deleteIfExists(archive);
        var _ = startUp.run(List.of("-XX:ArchiveClassesAtExit=" + archive));
        List<Variant> ways = List.of(
                new Variant("JVM defaults", List.of()),
                new Variant(
                        "with a CDS archive (`-XX:SharedArchiveFile`)", List.of("-XX:SharedArchiveFile=" + archive)),
                new Variant(
                        "with a CDS archive and C1 only (`-XX:TieredStopAtLevel=1`)",
                        List.of("-XX:SharedArchiveFile=" + archive, "-XX:TieredStopAtLevel=1")),
                new Variant("CDS disabled (`-Xshare:off`)", List.of("-Xshare:off")));
        for (int run = 0; run < RUNS; run++) {
            for (Variant way : ways) { // interleaved, so that background load affects all variants
                way.seconds.add(startUp.run(way.options));
            }
        }
        FigureTable sheet = FigureTable.now(
                "benchmarks/startup",
                ways.stream().flatMap(way -> figures(way).stream()).toList());
        Files.writeString(Path.of(args[2], "start.tsv"), sheet.toText());
        System.out.println(sheet.toMarkdown());
        System.out.printf(Locale.ROOT, "The archive has %.1f MB.%n%n", Files.size(archive) / MEGABYTE);
        startUp.printTree(Path.of(args[1]));
    }

    private static List<Figure> figures(Variant way) {
        double[] sorted = way.seconds.stream()
                .mapToDouble(seconds -> seconds * NANOS_PER_SECOND)
                .sorted()
                .toArray();
        double median = (sorted[(RUNS - 1) / 2] + sorted[RUNS / 2]) / 2;
        return List.of(
                new Figure(way.name, "median of " + RUNS, median, Unit.NANOSECONDS),
                new Figure(way.name, "fastest", sorted[0], Unit.NANOSECONDS),
                new Figure(way.name, "slowest", sorted[RUNS - 1], Unit.NANOSECONDS));
    }

    /** Returns the seconds from process start until it prints its marker. */
    private double run(List<String> options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, FirstPutApplication.class.getName()));
        long began = System.nanoTime();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            String said = in.readLine();
            double seconds = (System.nanoTime() - began) / NANOS_PER_SECOND;
            if (!FirstPutApplication.DONE.equals(said) || !process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("no put: " + String.join(" ", command) + " said " + said);
            }
            return seconds;
        } finally {
            var _ = process.destroyForcibly();
        }
    }

    /** Prints the dependency tree with the size of each jar. */
    private void printTree(Path tree) throws IOException {
        Map<String, File> jars = new HashMap<>();
        Arrays.stream(classPath.split(File.pathSeparator, -1))
                .map(File::new)
                .forEach(jar -> jars.put(jar.getName(), jar));
        long all = 0;
        System.out.println("```text");
        for (String line : Files.readAllLines(tree)) {
            String[] words = line.replaceAll("^[-+|\\\\ ]*", "").split(":", -1);
            String version = words.length > 4 ? words[words.length - 2] : words[words.length - 1];
            File jar = jars.get(words[1] + "-" + version + ".jar");
            if (jar == null) {
                throw new IllegalStateException(line + " is not on the class path");
            }
            all += jar.length();
            System.out.printf(
                    Locale.ROOT,
                    "%7.2f MB  %s%s %s%n",
                    jar.length() / MEGABYTE,
                    line.substring(0, line.indexOf(words[0])),
                    words[1],
                    version);
        }
        System.out.printf(Locale.ROOT, "%7.2f MB  all%n```%n", all / MEGABYTE);
    }
}
