package io.concordcache.hibernate.overhead;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures operations in a JVM of their own. It has no C2, whose escape analysis would make allocation depend on what has been compiled. A cost is the median of
 * many runs, so occasional work does not change it.
 */
public final class CostMeter {
    private static final int WARM_UP_RUNS = 40;
    private static final int RUNS = 41;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Starts an application, and measures its operations on the calling thread. Needs a public constructor. */
    public interface Program {
        void run(CostMeter meter) throws Exception;
    }

    private final List<String> rows = new ArrayList<>();

    private CostMeter() {}

    /** Runs a program, and returns what it has measured. Its log in the directory shows each stack walk. */
    static List<Cost> fork(Class<? extends Program> program, Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path results = directory.resolve("costs.txt");
        Path log = directory.resolve("output.log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:ActiveProcessorCount=2",
                        "-Xmx512m",
                        "-javaagent:" + CountingAgent.writeJar(directory),
                        "-cp",
                        System.getProperty("java.class.path"),
                        CostMeter.class.getName(),
                        program.getName(),
                        results.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("the program has succeeded; see %s", log.toAbsolutePath())
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(results).stream().map(Cost::parse).toList();
    }

    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        CostMeter meter = new CostMeter();
        Class.forName(arguments[0])
                .asSubclass(Program.class)
                .getConstructor()
                .newInstance()
                .run(meter);
        Files.write(Path.of(arguments[1]), meter.rows);
        System.exit(0);
    }

    /** @param action receives the number of its run, from 0 */
    public void measure(String setup, String operation, IntConsumer action) {
        measure(setup, operation, () -> {}, action);
    }

    /** @param settle precedes each run, and waits for the background work of the last */
    public void measure(String setup, String operation, Runnable settle, IntConsumer action) {
        List<long[]> runs = new ArrayList<>();
        for (int run = 0; run < WARM_UP_RUNS + RUNS; run++) {
            settle.run();
            long[] before = CallCounter.counts();
            long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
            action.accept(run);
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
            long[] after = CallCounter.counts();
            runs.add(LongStream.concat(
                            LongStream.of(bytes),
                            IntStream.range(0, after.length).mapToLong(kind -> after[kind] - before[kind]))
                    .toArray());
        }
        Cost cost = new Cost(
                setup, operation, median(runs, 0), median(runs, 1), median(runs, 2), median(runs, 3), median(runs, 4));
        rows.add(cost.toString());
        System.err.println(cost);
        CallCounter.traceWalks(() -> action.accept(runs.size()));
    }

    private static long median(List<long[]> runs, int column) {
        return runs.stream()
                .skip(WARM_UP_RUNS)
                .mapToLong(run -> run[column])
                .sorted()
                .toArray()[RUNS / 2];
    }
}
