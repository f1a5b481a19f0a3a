package io.concordcache.benchmarks;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The benchmark driver's command line. */
@Command(
        name = "benchmarks/run",
        description = {
            "Benchmarks Concord against other caches. Members are local processes that run the same workloads in"
                    + " alternating rounds. Writes results.json, results.md, results.html and tables (.tsv)."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true,
        version = "Concord benchmarks 0.8.0",
        footerHeading = "%nExamples:%n",
        footer = {
            "  benchmarks/run --quick",
            "  benchmarks/run --full --out /tmp/full",
            "  benchmarks/run --systems concord,hazelcast --members 3 --rounds 5",
            "  benchmarks/run --jmh -h        get and put in one JVM, with JMH and its options",
            "  benchmarks/run --objects       hits with realistic keys and values, in one JVM",
            "  benchmarks/run --hibernate     ordinary reads and writes of Hibernate, beside Ehcache",
            "  benchmarks/run --application   a shop with and without a cache; see its -h",
            "  benchmarks/run --page          all figures of docs/benchmarks.md, more than an hour",
            "  benchmarks/run --page heap     only these; --page -h lists them",
            "",
            "Exit codes: 0 success, 1 a measurement failed, 2 usage error."
        })
final class Main implements Callable<Integer> {
    private static final List<SystemUnderTest> QUICK = List.of(
            SystemUnderTest.CONCORD,
            SystemUnderTest.HAZELCAST,
            SystemUnderTest.INFINISPAN,
            SystemUnderTest.CAFFEINE_REFERENCE,
            SystemUnderTest.CAFFEINE);
    private static final double STALE_SECONDS = 3;
    private static final List<Integer> SIZES = List.of(1, 3, 5, 7);

    @Option(names = "--quick", description = "measure only the targets, in under ten minutes (default)")
    private boolean quick;

    @Option(
            names = "--full",
            description = "all systems, 1 to 7 members, throughput against threads and value size, 10 million entries")
    private boolean full;

    @Option(names = "--no-sweep", description = "with --full: skip throughput against threads and value size")
    private boolean noSweep;

    @Option(names = "--no-heap", description = "skip the heap per entry")
    private boolean noHeap;

    @Option(names = "--heap", description = "measure only the heap per entry, of all systems")
    private boolean heap;

    @Option(
            names = "--stale",
            description = "stale reads when slow loads race with removals on three members, for Concord, Hazelcast and"
                    + " Infinispan; each round takes three seconds, or --seconds")
    private boolean stale;

    @Option(
            names = "--cores",
            paramLabel = "N",
            description = "pin each member and client to N dedicated cores; the systems use them in turn")
    private @Nullable Integer cores;

    @Option(names = "--systems", split = ",", paramLabel = "NAME", description = "any of ${COMPLETION-CANDIDATES}")
    private @Nullable List<SystemUnderTest> systems;

    @Option(names = "--members", split = ",", paramLabel = "N", description = "cluster sizes: 1, 3, 5, 7")
    private @Nullable List<Integer> members;

    @Option(names = "--rounds", paramLabel = "N", description = "rounds per measurement (3, full: 5)")
    private @Nullable Integer rounds;

    @Option(names = "--seconds", paramLabel = "N", description = "duration of each measurement (1.5, full: 3)")
    private @Nullable Double seconds;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "benchmarks/target/results",
            description = "output directory (${DEFAULT-VALUE})")
    private Path out = Path.of("");

    @Spec
    private @Nullable CommandSpec spec;

    private final String command;

    private Main(String command) {
        this.command = command;
    }

    /** See {@code --help}. */
    public static void main(String[] args) {
        System.exit(run(new PrintWriter(System.err, true, StandardCharsets.UTF_8), args));
    }

    static int run(PrintWriter err, String... args) {
        String command = "benchmarks/run" + (args.length == 0 ? "" : " " + String.join(" ", args));
        return new CommandLine(new Main(command))
                .setErr(err)
                .setParameterExceptionHandler((failure, arguments) -> {
                    err.println("benchmarks/run: " + failure.getMessage() + " (see --help)");
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(args);
    }

    private ParameterException bad(String message) {
        if (spec == null) {
            throw new IllegalStateException(message);
        }
        return new ParameterException(spec.commandLine(), message);
    }

    private BenchmarkDriver.Options options() {
        if (quick && full) {
            throw bad("--quick and --full are mutually exclusive");
        }
        if (heap && noHeap) {
            throw bad("--heap and --no-heap are mutually exclusive");
        }
        if (stale && systems != null && !StaleReadBenchmark.SYSTEMS.containsAll(systems)) {
            throw bad("--stale takes the systems " + StaleReadBenchmark.SYSTEMS + ", not " + systems);
        }
        List<SystemUnderTest> candidates = systems == null
                ? full || heap ? List.of(SystemUnderTest.values()) : QUICK
                : systems.stream().distinct().toList();
        List<Integer> sizes = members != null ? members : full ? SIZES : List.of(1, 3);
        if (!SIZES.containsAll(sizes)) {
            throw bad("--members takes 1, 3, 5 and 7, not " + sizes);
        }
        int times = rounds != null ? rounds : full ? 5 : 3;
        double length = seconds != null ? seconds : full ? 3 : 1.5;
        if (times < 1 || times > 100) {
            throw bad("--rounds takes a number from 1 to 100, not " + times);
        }
        if (!(length >= 0.1 && length <= 600)) {
            throw bad("--seconds takes a number from 0.1 to 600, not " + length);
        }
        List<Long> heapEntries = full ? List.of(1_000_000L, 10_000_000L) : List.of(1_000_000L);
        return new BenchmarkDriver.Options(
                candidates,
                heap ? List.of() : sizes.stream().distinct().sorted().toList(),
                times,
                length,
                noHeap ? List.of() : heapEntries,
                full || heap,
                full && !noSweep);
    }

    private CpuAffinity cores(int each, List<Integer> sizes) throws IOException {
        if (each < 1) {
            throw bad("--cores takes a number from 1, not " + each);
        }
        int largest = Collections.max(sizes);
        boolean hasClient = largest > 1;
        long needed = (long) each * (largest + (hasClient ? 1 : 0));
        CpuAffinity own = CpuAffinity.ofThisMachine(each);
        if (own.all().size() < needed) {
            throw bad("--cores %d needs %d cores, %d for each of %d members%s, but there are %d"
                    .formatted(
                            each,
                            needed,
                            each,
                            largest,
                            hasClient ? " and a client" : "",
                            own.all().size()));
        }
        if (!MachineInfo.has(CpuAffinity.PROGRAM)) {
            throw bad("--cores needs the program " + CpuAffinity.PROGRAM);
        }
        return own;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchmarkDriver.Options options = options();
        CpuAffinity own = cores == null ? CpuAffinity.SHARED : cores(cores, options.members());
        try {
            Files.createDirectories(out);
        } catch (IOException e) {
            throw bad("cannot write to " + out + ": " + e.getMessage());
        }
        LaunchConfigFactory launcher =
                new LaunchConfigFactory(Path.of(System.getProperty("benchmarks.peers", "peers")), own);
        Consumer<String> progress = System.err::println;
        if (stale) {
            return measureStaleReads(launcher, progress);
        }
        Results results;
        try (BenchmarkDriver driver = new BenchmarkDriver(options, launcher, progress)) {
            results = driver.run(setup(options));
        }
        String markdown = ReportRenderer.markdown(results);
        Files.writeString(out.resolve("results.json"), results.toJson());
        Files.writeString(out.resolve("results.md"), markdown);
        Files.writeString(out.resolve("results.html"), ReportRenderer.html(results));
        for (Map.Entry<String, FigureTable> sheet : ResultComparison.of(results).entrySet()) {
            Files.writeString(
                    out.resolve(sheet.getKey() + ".tsv"), sheet.getValue().toText());
        }
        System.out.println(markdown);
        System.err.println("written to " + out.toAbsolutePath().normalize());
        return results.systems().stream().allMatch(Main::isFine) ? 0 : 1;
    }

    private int measureStaleReads(LaunchConfigFactory launcher, Consumer<String> progress)
            throws IOException, InterruptedException {
        List<SystemUnderTest> chosen = systems == null ? StaleReadBenchmark.SYSTEMS : systems;
        var benchmark = new StaleReadBenchmark(launcher, chosen, seconds != null ? seconds : STALE_SECONDS, progress);
        try {
            FigureTable sheet = FigureTable.now(command, launcher.peerConfigurations(chosen), benchmark.run());
            Files.writeString(out.resolve("stale.tsv"), sheet.toText());
            System.out.println(sheet.toMarkdown());
            return 0;
        } catch (BenchmarkFailedException e) {
            System.err.println(e.getMessage());
            return 1;
        }
    }

    /** A system that is skipped because its external program is missing is not a failure. */
    private static boolean isFine(Results.Measured system) {
        return system.notRun() == null
                || system.candidate()
                        .program()
                        .filter(program -> !MachineInfo.has(program))
                        .isPresent();
    }

    private Results.Setup setup(BenchmarkDriver.Options options) {
        return new Results.Setup(
                LocalDate.now(java.time.ZoneId.systemDefault()).toString(),
                MachineInfo.describe(),
                System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
                command,
                options.rounds(),
                options.seconds(),
                options.warmUp());
    }
}
