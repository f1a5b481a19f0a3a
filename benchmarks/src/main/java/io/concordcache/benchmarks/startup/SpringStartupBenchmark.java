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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the time from process start until Spring Boot reports that {@code examples/spring} has started, with and
 * without the starter. Prints it and writes {@code spring-start.tsv}. Takes the example's class path and the output
 * directory.
 */
final class SpringStartupBenchmark {
    private static final int ROUNDS = 21;
    private static final long TIMEOUT_SECONDS = 120;
    private static final String APPLICATION = "io.concordcache.examples.spring.Application";

    /** @param without name prefixes of the jars to remove from the class path */
    private record Variant(String name, List<String> without, boolean cachesEntities) {}

    private static final List<Variant> WAYS = List.of(
            new Variant(
                    "without the starter",
                    List.of("concord-", "ratis-", "cache-api-", "caffeine-", "snakeyaml-engine-", "spring-session-"),
                    false),
            new Variant("with the starter: caches, health, metrics", List.of("spring-session-"), false),
            new Variant("also Hibernate's cache and Spring Session", List.of(), true));

    private SpringStartupBenchmark() {}

    public static void main(String[] args) throws Exception {
        long[][] nanos = new long[WAYS.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            System.err.println("round " + (round + 1) + " of " + ROUNDS);
            for (int i = 0; i < WAYS.size(); i++) { // interleaved, so that background load affects all variants
                int way = (round + i) % WAYS.size();
                nanos[way][round] = start(args[0], WAYS.get(way));
            }
        }
        List<Figure> figures = new ArrayList<>();
        for (int way = 0; way < WAYS.size(); way++) {
            String row = WAYS.get(way).name;
            long[] own = nanos[way];
            figures.add(figure(row, "median of " + ROUNDS, own, ROUNDS / 2));
            if (way > 0) {
                long[] more = IntStream.range(0, ROUNDS)
                        .mapToLong(round -> own[round] - nanos[0][round])
                        .toArray();
                figures.add(figure(row, "added time, median", more, ROUNDS / 2));
                figures.add(figure(row, "added time, p75", more, 3 * ROUNDS / 4));
            }
        }
        FigureTable sheet = FigureTable.now("benchmarks/startup --spring", figures);
        Files.writeString(Files.createDirectories(Path.of(args[1])).resolve("spring-start.tsv"), sheet.toText());
        System.out.println(sheet.toMarkdown());
    }

    private static Figure figure(String row, String column, long[] nanos, int rank) {
        return new Figure(row, column, (double) Arrays.stream(nanos).sorted().toArray()[rank], Unit.NANOSECONDS);
    }

    /** Returns the startup time in nanoseconds. */
    private static long start(String classPath, Variant way) throws IOException, InterruptedException {
        String jars = Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(jar -> way.without.stream().noneMatch(new File(jar).getName()::startsWith))
                .collect(Collectors.joining(File.pathSeparator));
        long began = System.nanoTime();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        jars,
                        APPLICATION,
                        "--logging.level." + APPLICATION + "=info",
                        "--concord.hibernate.enabled=" + way.cachesEntities)
                .redirectErrorStream(true)
                .start();
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(process::destroyForcibly);
        StringBuilder said = new StringBuilder();
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.contains("Started Application")) {
                    return System.nanoTime() - began;
                }
                said.append('\n').append(line);
            }
            throw new IllegalStateException("the example did not start " + way.name + ":" + said);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
