package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.shards.ServerLauncher.Server;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code benchmarks/run shards}. The property {@code benchmarks.server} is the servers' class path. */
@Command(
        name = "benchmarks/run shards",
        description =
                "Measures partitioned caches: four shards against one, with one server process per shard and a JCache client."
                        + " Takes about four minutes, and writes one table (.tsv) per part.",
        sortOptions = false,
        footerHeading = "%nExamples:%n",
        footer = {
            "  benchmarks/run shards",
            "  benchmarks/run shards rebalance --entries 2000 --warm-up 1 --seconds 1",
            "  benchmarks/run shards cpu latency --c2 --warm-up 400"
        })
public final class ShardBenchmarks implements Callable<Integer> {
    private static final int SHARDS = 4;
    private static final int WARM_UP_THREADS = 8;

    /** In the order in which they run; the last one changes the cluster. */
    enum Part {
        CPU,
        LATENCY,
        CAPACITY,
        REBALANCE
    }

    @Parameters(paramLabel = "PART", description = "any of cpu, latency, capacity and rebalance (all)")
    private List<Part> parts = new ArrayList<>();

    @Option(names = "--seconds", paramLabel = "N", description = "duration of each measurement (${DEFAULT-VALUE})")
    private double seconds = 4;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "seconds of puts before the first part (${DEFAULT-VALUE})")
    private double warmUp = 25;

    @Option(names = "--heap", paramLabel = "MB", description = "heap of each server (${DEFAULT-VALUE})")
    private int heap = 192;

    @Option(
            names = "--entries",
            paramLabel = "N",
            description = "entries in the cache when a shard is added (${DEFAULT-VALUE})")
    private int entries = 100_000;

    @Option(
            names = "--c2",
            description = "let the servers use the C2 compiler, which needs minutes of warm-up on few cores")
    private boolean c2;

    @Option(names = "--out", paramLabel = "DIR", description = "output directory (${DEFAULT-VALUE})")
    private Path out = Path.of("benchmarks/target/results");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    private final long began = System.nanoTime();
    private final PrintWriter err;
    private final String command;

    private ShardBenchmarks(PrintWriter err, String command) {
        this.err = err;
        this.command = command;
    }

    /** See {@code --help}. */
    public static void main(String[] args) {
        System.exit(run(new PrintWriter(System.err, true, StandardCharsets.UTF_8), args));
    }

    static int run(PrintWriter err, String... args) {
        String command = ("benchmarks/run shards " + String.join(" ", args)).strip();
        return new CommandLine(new ShardBenchmarks(err, command))
                .setErr(err)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(seconds >= 0.1 && warmUp >= 0) || heap < 64 || entries < 100) {
            err.println(
                    "benchmarks/run shards: the minimums are --seconds 0.1, --warm-up 0, --heap 64 and --entries 100");
            return CommandLine.ExitCode.USAGE;
        }
        List<String> options =
                List.of("-Xms" + heap + "m", "-Xmx" + heap + "m", "-XX:TieredStopAtLevel=" + (c2 ? 4 : 1));
        String classPath = System.getProperty("benchmarks.server", System.getProperty("java.class.path"));
        try (ServerLauncher launcher = new ServerLauncher(classPath, options, out.resolve("shards-logs"))) {
            Runtime.getRuntime().addShutdownHook(new Thread(launcher::close));
            measure(launcher, parts.isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(parts));
        }
        progress("written to " + out.toAbsolutePath().normalize());
        return CommandLine.ExitCode.OK;
    }

    private void measure(ServerLauncher launcher, Set<Part> chosen) throws IOException, InterruptedException {
        progress("starting the servers");
        Server single = launcher.start("single");
        List<Server> shards = new ArrayList<>();
        for (int i = 1; i <= SHARDS; i++) {
            shards.add(launcher.start("shard-" + i));
        }
        try (Deployment four = new Deployment(shards);
                Deployment one = new Deployment(List.of(single))) {
            four.awaitBalanced();
            progress("warming up");
            warmUp(one, four);
            for (Part part : chosen) {
                String name = part.name().toLowerCase(Locale.ROOT);
                progress(name);
                one.clear();
                four.clear();
                List<Figure> figures = switch (part) {
                    case CPU -> ServerCpuBenchmark.run(one, four, seconds);
                    case LATENCY -> LatencyBenchmark.run(one, four, seconds);
                    case CAPACITY -> CapacityBenchmark.run(one, four);
                    case REBALANCE ->
                        new RebalanceBenchmark(four, entries, this::progress).run(launcher.start("added"), seconds);
                };
                FigureTable table = FigureTable.now(command, figures);
                Files.writeString(out.resolve("shards-" + name + ".tsv"), table.toText());
                System.out.println(table.toMarkdown());
            }
        }
    }

    /** Gives the partitioned cache on four shards most of the time, because each of its servers gets a quarter of the puts. */
    private void warmUp(Deployment one, Deployment four) {
        for (int threads : List.of(WARM_UP_THREADS, 1)) {
            double tenth = warmUp / 2 / 10;
            Workload.putFor(one.ordinary(), threads, 1.5 * tenth);
            Workload.putFor(one.partitioned(), threads, tenth);
            Workload.putFor(four.ordinary(), threads, tenth / 2);
            Workload.putFor(four.partitioned(), threads, 7 * tenth);
        }
    }

    private void progress(String message) {
        err.printf("%4.0f s  %s%n", (double) (System.nanoTime() - began) / 1e9, message);
    }
}
