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
            "  benchmarks/run shards          partitioned caches: four shards against one; see shards -h",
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
    private static final List<SystemUnderTest> BOTH = List.of(SystemUnderTest.CONCORD, SystemUnderTest.HAZELCAST);
    private static final double STALLS_SECONDS = 60;
    private static final double COSTS_SECONDS = 10;
    private static final double FRESH_SECONDS = 60;
    private static final double CLIENTS_SECONDS = 1;
    private static final double IDLE_SECONDS = 2;
    private static final int IDLE_ROUNDS = 2;
    private static final int PAUSED_ROUNDS = 3;
    private static final double SCALE_SECONDS = 5;
    private static final double HOT_KEY_SECONDS = 6;
    private static final double SESSIONS_SECONDS = 3;
    private static final double STALE_SECONDS = 3;
    private static final double SIZE_SECONDS = 10;
    private static final int SMALL_ENTRIES = 10_000_000;
    private static final List<Integer> ENTRIES = List.of(200_000, 2_000_000);
    private static final List<String> DURABILITIES = List.of("memory", "disk");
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
            names = "--stalls",
            description = "Concord's maximum put latency for each durability; twelve runs of a minute, or --seconds")
    private boolean stalls;

    @Option(
            names = "--costs",
            description = "cost of a put across all members, Concord and Hazelcast: thread wake-ups, bytes, CPU time")
    private boolean costs;

    @Option(
            names = "--fresh",
            description = "client put and get latency on three newly started servers, Concord and Hazelcast;"
                    + " runs for a minute, or --seconds")
    private boolean fresh;

    @Option(
            names = "--clients",
            description = "read benefit and write cost of near caches in clients of three servers, Concord and"
                    + " Hazelcast; each measurement takes a second, or --seconds")
    private boolean clients;

    @Option(
            names = "--idle",
            description =
                    "Concord's puts beside 100 idle clients of 50 caches each; each measurement takes two seconds,"
                            + " or --seconds")
    private boolean idle;

    @Option(names = "--paused", description = "Concord's puts while a client that holds another key is paused")
    private boolean paused;

    @Option(
            names = "--hot-key",
            description = "throughput of one Bucket4j bucket shared by three members, Concord and Hazelcast;"
                    + " each measurement takes six seconds, or --seconds")
    private boolean hotKey;

    @Option(
            names = "--sessions",
            description = "Spring Session reads and saves on three members, Concord and Hazelcast, and in a map; each"
                    + " measurement takes three seconds, or --seconds")
    private boolean sessions;

    @Option(
            names = "--stale",
            description = "stale reads when slow loads race with removals on three members, for Concord, Hazelcast and"
                    + " Infinispan; each round takes three seconds, or --seconds")
    private boolean stale;

    @Option(
            names = "--scale",
            description = "Concord's puts and gets with three members, and after six more have joined; each measurement"
                    + " takes five seconds, or --seconds")
    private boolean scale;

    @Option(
            names = "--size",
            description = "large caches on three servers, Concord and Hazelcast: fill, puts, bytes to disk, catch-up"
                    + " and elections; needs 20 GB of memory. Puts run for ten seconds, or --seconds;"
                    + " with disk nine times as long")
    private boolean size;

    @Option(
            names = "--entries",
            split = ",",
            paramLabel = "N",
            description = "with --size: numbers of entries of 1 KB (200000,2000000)")
    private @Nullable List<Integer> entries;

    @Option(
            names = "--small-entries",
            paramLabel = "N",
            description = "with --size: number of entries of 100 bytes, 0 for none (10000000)")
    private @Nullable Integer smallEntries;

    @Option(
            names = "--durability",
            split = ",",
            paramLabel = "NAME",
            description = "with --size: Concord's durabilities (memory,disk)")
    private @Nullable List<String> durabilities;

    @Option(
            names = "--busy",
            description = "with --fresh: repeat the measurement while other processes keep all cores busy")
    private boolean busy;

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
        if (sessions && systems != null) {
            throw bad("--systems cannot be combined with --sessions");
        }
        if (stale && systems != null && !StaleReadBenchmark.SYSTEMS.containsAll(systems)) {
            throw bad("--stale takes the systems " + StaleReadBenchmark.SYSTEMS + ", not " + systems);
        }
        if (!size && (entries != null || smallEntries != null || durabilities != null)) {
            throw bad("--entries, --small-entries and --durability require --size");
        }
        if (busy && !fresh) {
            throw bad("--busy requires --fresh");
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

    private LargeCacheBenchmark.Options sizeOptions() {
        List<SystemUnderTest> chosen =
                systems == null ? BOTH : systems.stream().distinct().toList();
        if (!BOTH.containsAll(chosen)) {
            throw bad("--size takes the systems " + BOTH + ", not " + chosen);
        }
        List<Integer> counts =
                entries == null ? ENTRIES : entries.stream().distinct().sorted().toList();
        if (counts.isEmpty() || counts.get(0) < 1) {
            throw bad("--entries takes numbers from 1, not " + counts);
        }
        int small = smallEntries == null ? SMALL_ENTRIES : smallEntries;
        if (small < 0) {
            throw bad("--small-entries takes a number from 0, not " + small);
        }
        List<String> kinds = durabilities == null
                ? DURABILITIES
                : durabilities.stream().distinct().toList();
        if (!DURABILITIES.containsAll(kinds)) {
            throw bad("--durability takes memory and disk, not " + kinds);
        }
        return new LargeCacheBenchmark.Options(chosen, counts, small, kinds, secondsOr(SIZE_SECONDS));
    }

    private List<Integer> costSizes() {
        return members == null ? PutCostBenchmark.MEMBERS : members;
    }

    private CpuAffinity cores(int each, List<Integer> sizes) throws IOException {
        if (fresh) {
            throw bad("--cores cannot be combined with --fresh, where systems work at the same time");
        }
        if (clients) {
            throw bad("--cores cannot be combined with --clients, which has more processes than members and a client");
        }
        if (idle || paused) {
            throw bad("--cores cannot be combined with --idle or --paused, which have several clients");
        }
        if (each < 1) {
            throw bad("--cores takes a number from 1, not " + each);
        }
        int largest = Collections.max(stalls ? PutStallBenchmark.MEMBERS : costs ? costSizes() : sizes);
        boolean hasClient = !stalls && !costs && largest > 1;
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
        if (stalls || costs || fresh || clients || idle || paused || hotKey || sessions || stale || scale || size) {
            return figures(launcher, progress);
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

    private int figures(LaunchConfigFactory launcher, Consumer<String> progress)
            throws IOException, InterruptedException {
        try {
            if (stalls) {
                keep("puts", List.of(), new PutStallBenchmark(launcher, secondsOr(STALLS_SECONDS), progress).run());
            } else if (costs) {
                keep(
                        "costs",
                        launcher.peerConfigurations(PutCostBenchmark.SYSTEMS),
                        new PutCostBenchmark(launcher, secondsOr(COSTS_SECONDS), progress).run(costSizes()));
            } else if (clients) {
                keep(
                        "clients",
                        launcher.peerConfigurations(BOTH),
                        new NearCacheBenchmark(launcher, BOTH, secondsOr(CLIENTS_SECONDS), progress).run());
            } else if (idle) {
                int times = rounds != null ? rounds : IDLE_ROUNDS;
                keep(
                        "idle",
                        List.of(),
                        new IdleClientBenchmark(launcher, times, secondsOr(IDLE_SECONDS), progress).run());
            } else if (paused) {
                int times = rounds != null ? rounds : PAUSED_ROUNDS;
                keep("paused", List.of(), new PausedClientBenchmark(launcher, times, progress).run());
            } else if (hotKey) {
                List<SystemUnderTest> chosen = systems == null ? BOTH : systems;
                keep(
                        "hot-key",
                        launcher.peerConfigurations(chosen),
                        new HotKeyBenchmark(launcher, chosen, secondsOr(HOT_KEY_SECONDS), progress).run());
            } else if (sessions) {
                var benchmark = new SpringSessionBenchmark(launcher, secondsOr(SESSIONS_SECONDS), progress);
                keep("sessions", benchmark.configurations(), benchmark.run());
            } else if (stale) {
                List<SystemUnderTest> chosen = systems == null ? StaleReadBenchmark.SYSTEMS : systems;
                keep(
                        "stale",
                        launcher.peerConfigurations(chosen),
                        new StaleReadBenchmark(launcher, chosen, secondsOr(STALE_SECONDS), progress).run());
            } else if (size) {
                keep(
                        "size",
                        launcher.peerConfigurations(sizeOptions().systems()),
                        new LargeCacheBenchmark(launcher, sizeOptions(), progress).run());
            } else if (scale) {
                keep("scale", List.of(), new ScaleOutBenchmark(launcher, secondsOr(SCALE_SECONDS), progress).run());
            } else {
                keep(
                        "fresh",
                        launcher.peerConfigurations(BOTH),
                        new ColdStartBenchmark(launcher, BOTH, secondsOr(FRESH_SECONDS), progress).run(busy));
            }
            return 0;
        } catch (BenchmarkFailedException e) {
            System.err.println(e.getMessage());
            return 1;
        }
    }

    private double secondsOr(double usual) {
        return seconds != null ? seconds : usual;
    }

    private void keep(String name, List<String> configurations, List<FigureTable.Figure> figures) throws IOException {
        FigureTable sheet = FigureTable.now(command, configurations, figures);
        Files.writeString(out.resolve(name + ".tsv"), sheet.toText());
        System.out.println(sheet.toMarkdown());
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
