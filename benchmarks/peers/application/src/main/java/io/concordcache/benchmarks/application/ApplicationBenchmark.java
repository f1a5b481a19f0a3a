package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.Chart;
import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.JarVersions;
import io.concordcache.benchmarks.application.SqlChangeComparison.Side;
import io.concordcache.benchmarks.application.helpdesk.HelpdeskMain;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.ShopMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code benchmarks/run --application}, which starts it in a new network namespace. */
@Command(
        name = "benchmarks/run --application",
        description =
                "Measures a shop on Hibernate and PostgreSQL with each second-level cache and without one, with 0.5 ms"
                        + " of delay on every link. Takes about 12 minutes, and writes tables (.tsv) and a chart. Needs Linux, root,"
                        + " Python 3, iproute2, PostgreSQL and, for Redisson, redis-server.",
        sortOptions = false,
        footerHeading = "%nExamples:%n",
        footer = {
            "  benchmarks/run --application --smoke",
            "  benchmarks/run --application --columns none,client --phases warm,cold",
            "  benchmarks/run --application --users --states full-load,slow-network --columns client,hazelcast",
            "  benchmarks/run --application --ordinary   counts the SQL of an ordinary model",
            "  benchmarks/run --helpdesk                 counts the SQL of the helpdesk",
            "  benchmarks/run --page application         also updates the documentation"
        })
public final class ApplicationBenchmark implements Callable<Integer> {
    /** In the order in which they run: {@code COLD} empties the caches, and {@code RESTART} discards compiled code. */
    enum Phase {
        WARM,
        SLOW,
        STALE,
        TRANSACTIONS,
        COLD,
        RESTART
    }

    @Option(
            names = "--columns",
            split = ",",
            paramLabel = "NAME",
            description = "any of ${COMPLETION-CANDIDATES} (all but awaited, leased and watching); ratios need none")
    private List<Column> columns = new ArrayList<>();

    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "NAME",
            description = "any of warm, slow, stale, transactions, cold, restart (all)")
    private List<Phase> phases = new ArrayList<>();

    /** The comparisons that replace the phases. They exclude each other. */
    static final class Comparison {
        @Option(
                names = "--sql-changes",
                description =
                        "compare clients with and without sql-changes=all, in place of the columns and phases; takes about 6 minutes")
        boolean sqlChanges;

        @Option(
                names = "--round-trips",
                description =
                        "measure small transactions with 10 and 40 ms per round trip, in place of the phases, for none,"
                                + " member, client and awaited; takes about 6 minutes")
        boolean roundTrips;

        @Option(names = "--commits", description = "like --round-trips, but only count the round trips of three writes")
        boolean commits;

        @Option(
                names = "--users",
                description =
                        "measure concurrent users and failures with 10 and 40 ms per round trip, in place of the phases,"
                                + " for none, member, client, awaited, leased and hazelcast; takes about 12 minutes")
        boolean users;

        @Option(
                names = "--helpdesk",
                description =
                        "measure the throughput and CPU time of the helpdesk, in place of the shop, for none, client and hazelcast; takes about 3 minutes")
        boolean helpdesk;

        Duration roundTrip() {
            return Duration.ofMillis(roundTrips || commits || users ? 10 : 1);
        }
    }

    @ArgGroup
    private Comparison comparison = new Comparison();

    @Option(
            names = "--states",
            split = ",",
            paramLabel = "NAME",
            description = "for --users, any of ${COMPLETION-CANDIDATES} (all)")
    private List<UserComparison.State> states = new ArrayList<>();

    @Option(names = "--rtt", paramLabel = "MS", description = "milliseconds per round trip (1, or 10 as above)")
    private @Nullable Integer roundTripMillis;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "a Hibernate property for Concord's columns; may be repeated")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--smoke", description = "send only a few requests; the latencies mean nothing")
    private boolean smoke;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "turns of 200 requests before the first phase (${DEFAULT-VALUE})")
    private int warmUp = 4;

    @Option(names = "--c2", description = "use the C2 compiler, which needs a far longer warm-up")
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
    private final String command;

    private ApplicationBenchmark(String command) {
        this.command = command;
    }

    /** See {@code --help}. */
    public static void main(String[] args) {
        LogManager.getLogManager().reset();
        String command = ("benchmarks/run --application " + String.join(" ", args)).strip();
        System.exit(new CommandLine(new ApplicationBenchmark(command))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (roundTripMillis != null && roundTripMillis < 1) {
            System.err.println("benchmarks/run: --rtt must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        if (!states.isEmpty() && !comparison.users) {
            System.err.println("benchmarks/run: --states needs --users");
            return CommandLine.ExitCode.USAGE;
        }
        Duration roundTrip = roundTripMillis == null ? comparison.roundTrip() : Duration.ofMillis(roundTripMillis);
        Set<Column> chosen = chosenColumns();
        Path logs = out.resolve("application-logs");
        try (Testbed testbed = new Testbed(jvmOptions(), settings, roundTrip, logs)) {
            Runtime.getRuntime().addShutdownHook(new Thread(testbed::close));
            String postgreSql = testbed.startDatabase(chosen);
            List<Deployment> deployments = chosen.stream()
                    .map(column ->
                            new Deployment(testbed, comparison.helpdesk ? HelpdeskMain.class : ShopMain.class, column))
                    .toList();
            Measurements measurements = new Measurements();
            int rounds = smoke ? 1 : 3;
            if (comparison.sqlChanges) {
                write("sql-changes", measureSqlChanges(deployments, measurements), postgreSql);
            } else if (comparison.roundTrips) {
                write("round-trips", new RoundTripComparison(testbed, started(deployments), rounds).all(), postgreSql);
            } else if (comparison.commits) {
                write("commits", new RoundTripComparison(testbed, started(deployments), rounds).commits(), postgreSql);
            } else if (comparison.helpdesk) {
                for (Column column : chosen) {
                    HelpdeskMain.install(column);
                }
                write(
                        "helpdesk-load",
                        new HelpdeskComparison(started(deployments), smoke ? 25 : 1).measure(),
                        postgreSql);
            } else if (comparison.users) {
                measureUsers(new UserComparison(testbed, rounds), deployments, postgreSql);
            } else {
                try {
                    measure(deployments, measurements);
                } finally {
                    write(new Report(measurements, chosen), postgreSql);
                }
            }
        } catch (BenchmarkFailedException | ExecutionException e) {
            System.err.println("benchmarks/run: " + e.getMessage() + "; the logs are in " + logs);
            return CommandLine.ExitCode.SOFTWARE;
        }
        progress("written to " + out.toAbsolutePath().normalize());
        return CommandLine.ExitCode.OK;
    }

    private List<String> jvmOptions() {
        List<String> options = new ArrayList<>();
        if (!c2) {
            options.addAll(List.of(
                    "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=128m", "-XX:Tier3InvocationThreshold=100"));
        }
        if (comparison.users) {
            options.add("-D" + ShopMain.POOL_SIZE + "=" + UserComparison.POOL_SIZE);
        }
        return options;
    }

    private Set<Column> chosenColumns() {
        if (comparison.sqlChanges) {
            return EnumSet.of(Column.CLIENT, Column.WATCHING);
        }
        if (comparison.helpdesk) {
            return EnumSet.copyOf(HelpdeskComparison.COLUMNS);
        }
        if (!columns.isEmpty()) {
            return EnumSet.copyOf(columns);
        }
        if (comparison.roundTrips || comparison.commits) {
            return EnumSet.of(Column.NONE, Column.MEMBER, Column.CLIENT, Column.AWAITED);
        }
        return comparison.users
                ? EnumSet.of(Column.NONE, Column.MEMBER, Column.CLIENT, Column.AWAITED, Column.LEASED, Column.HAZELCAST)
                : EnumSet.complementOf(EnumSet.of(Column.AWAITED, Column.LEASED, Column.WATCHING));
    }

    private List<Deployment> started(List<Deployment> deployments) throws Exception {
        for (Deployment deployment : deployments) {
            progress("starting " + deployment.column());
            deployment.start();
        }
        progress("started");
        return deployments;
    }

    /** Writes the columns that are complete even if one fails. */
    private void measureUsers(UserComparison users, List<Deployment> deployments, String postgreSql) throws Exception {
        Set<UserComparison.State> wanted =
                states.isEmpty() ? EnumSet.allOf(UserComparison.State.class) : EnumSet.copyOf(states);
        try {
            for (Deployment deployment : deployments) {
                var _ = started(List.of(deployment));
                users.measure(deployment, wanted);
                deployment.stop();
            }
        } finally {
            write("users", users.figures(), postgreSql);
            if (wanted.contains(UserComparison.State.SLOW_NETWORK)) {
                write("full-load", users.slowNetworkFigures(), postgreSql);
            }
        }
    }

    private Phases start(List<Deployment> deployments, Phases.Size size, Measurements measurements) throws Exception {
        Phases runner = new Phases(started(deployments), size, measurements);
        progress("warming up");
        runner.warmUp(warmUp);
        return runner;
    }

    private List<Figure> measureSqlChanges(List<Deployment> deployments, Measurements measurements) throws Exception {
        Phases.Size size = smoke ? Phases.Size.SMOKE : Phases.Size.SQL_CHANGES;
        start(deployments, size, measurements).warm();
        progress("comparing");
        try (SqlWriter off = new SqlWriter(Column.CLIENT);
                SqlWriter on = new SqlWriter(Column.WATCHING)) {
            return new SqlChangeComparison(new Side(deployments.get(0), off), new Side(deployments.get(1), on), size)
                    .measure(measurements);
        }
    }

    private void measure(List<Deployment> deployments, Measurements measurements) throws Exception {
        Phases runner = start(deployments, smoke ? Phases.Size.SMOKE : Phases.Size.FULL, measurements);
        for (Phase phase : phases.isEmpty() ? EnumSet.allOf(Phase.class) : EnumSet.copyOf(phases)) {
            progress(phase.name().toLowerCase(Locale.ROOT));
            switch (phase) {
                case WARM -> runner.warm();
                case SLOW -> runner.slow();
                case STALE -> runner.stale();
                case TRANSACTIONS -> runner.transactions();
                case COLD -> runner.cold();
                case RESTART -> runner.restart();
            }
        }
    }

    private void write(Report report, String postgreSql) throws IOException {
        for (Map.Entry<String, List<Figure>> figures : report.tables().entrySet()) {
            write(figures.getKey(), figures.getValue(), postgreSql);
        }
        Chart chart = report.chart();
        if (chart.hasData()) {
            Files.writeString(out.resolve("application.svg"), chart.toSvg());
        }
    }

    private void write(String name, List<Figure> figures, String postgreSql) throws IOException {
        FigureTable table = FigureTable.now(command, configurations(figures, postgreSql), figures);
        Files.writeString(out.resolve(name + ".tsv"), table.toText());
        System.out.println(table.toMarkdown());
    }

    private List<String> configurations(List<Figure> figures, String postgreSql) {
        Stream<String> caches = Stream.of(
                        Column.CLIENT.title()
                                + ": each instance is given the address of a follower, and then chooses its server",
                        "Ehcache " + JarVersions.find("ehcache-")
                                + ": JCache, unbounded heap tier, by reference, not clustered",
                        "Hazelcast " + JarVersions.find("hazelcast-") + ": `HazelcastLocalCacheRegionFactory` "
                                + JarVersions.find("hazelcast-hibernate53-")
                                + ", a member in each instance, `allow-unsafe`, its JVM options",
                        "Redisson " + JarVersions.find("redisson-")
                                + ": `RedissonRegionFactory`, one Redis server without persistence, no local cache")
                .filter(line -> figures.stream()
                        .anyMatch(figure -> line.startsWith(figure.column().replaceFirst(",.*", ""))));
        return Stream.concat(
                        Stream.of("Hibernate " + JarVersions.find("hibernate-core-") + ", PostgreSQL " + postgreSql),
                        caches)
                .toList();
    }

    private void progress(String message) {
        System.err.printf("%4.0f s  %s%n", (double) (System.nanoTime() - began) / 1e9, message);
    }
}
