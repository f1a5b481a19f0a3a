package io.concordcache.benchmarks.application.helpdesk;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.JarVersions;
import io.concordcache.benchmarks.helpdesk.HelpdeskModel;
import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts the statements and wrong answers of both forms of the helpdesk with each cache. */
@Command(
        name = "benchmarks/run --helpdesk",
        description =
                "Counts the SQL statements and wrong answers of a helpdesk on H2, with each second-level cache and without one.",
        sortOptions = false)
public final class HelpdeskStatements implements Callable<Integer> {
    private static final List<CacheSetup> DECLARED =
            List.of(CacheSetup.SINGLE_NODE, CacheSetup.TWO_CLIENTS, CacheSetup.EHCACHE, CacheSetup.HAZELCAST);

    @Option(
            names = "--scale",
            paramLabel = "N",
            description = "how many times the rows the last run has (${DEFAULT-VALUE})")
    private int scale = 10;

    @Option(
            names = "--requests",
            paramLabel = "N",
            description = "the requests that count, after as many for warm-up (${DEFAULT-VALUE})")
    private int requests = 10_000;

    @Option(names = "--out", paramLabel = "DIR", description = "output directory (${DEFAULT-VALUE})")
    private Path out = Path.of("benchmarks/target/results");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    private final List<Figure> figures = new ArrayList<>();
    private final Map<CacheSetup, Integer> wrongAnswers = new EnumMap<>(CacheSetup.class);
    private final String command;

    private HelpdeskStatements(String command) {
        this.command = command;
    }

    /** See {@code --help}. */
    public static void main(String[] args) {
        LogManager.getLogManager().reset();
        String command = ("benchmarks/run --helpdesk " + String.join(" ", args)).strip();
        System.exit(new CommandLine(new HelpdeskStatements(command)).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        if (scale < 1 || requests < 1) {
            System.err.println("benchmarks/run: --scale and --requests must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        measure("", new HelpdeskModel(1), 0, DECLARED);
        measure("", new HelpdeskModel(1), 5, declaredAnd(CacheSetup.AUTOMATIC));
        measure("", new HelpdeskModel(1), 10, DECLARED);
        measure(
                "Spring Data, ",
                new SpringDataModel(1),
                5,
                declaredAnd(CacheSetup.AUTOMATIC, CacheSetup.AUTOMATIC_CLIENTS));
        measure(
                scale + " times the rows, ",
                new HelpdeskModel(scale),
                5,
                List.of(CacheSetup.SINGLE_NODE, CacheSetup.EHCACHE));
        wrongAnswers.forEach(
                (cache, count) -> figures.add(new Figure("wrong answers", cache.title(), count, Unit.COUNT)));
        FigureTable table = FigureTable.now(
                command,
                List.of(
                        "Hibernate " + JarVersions.find("hibernate-core-") + ", H2 " + JarVersions.find("h2-"),
                        "Spring Data JPA " + JarVersions.find("spring-data-jpa-"),
                        "Ehcache " + JarVersions.find("ehcache-")
                                + ": JCache, unbounded heap tier, by reference, not clustered",
                        "Hazelcast " + JarVersions.find("hazelcast-") + ": `HazelcastLocalCacheRegionFactory` "
                                + JarVersions.find("hazelcast-hibernate53-") + ", one member"),
                figures);
        Files.writeString(Files.createDirectories(out).resolve("helpdesk.tsv"), table.toText());
        System.out.println(table.toMarkdown());
        return CommandLine.ExitCode.OK;
    }

    private static List<CacheSetup> declaredAnd(CacheSetup... automatic) {
        return Stream.concat(DECLARED.stream(), Stream.of(automatic)).toList();
    }

    private void measure(String form, HelpdeskModel model, int writePercent, List<CacheSetup> caches) {
        String row = form + writePercent + " % writes";
        Run uncached = model.run(CacheSetup.NONE, writePercent, requests);
        add(row, CacheSetup.NONE, uncached);
        for (CacheSetup cache : caches) {
            Run run = model.run(cache, writePercent, requests);
            add(row, cache, run);
            wrongAnswers.merge(cache, run.wrongAnswers(uncached).size(), Integer::sum);
        }
    }

    private void add(String row, CacheSetup cache, Run run) {
        figures.add(new Figure(row, cache.title(), run.statementsPerRequest(), Unit.NUMBER));
        System.err.printf("%s, %s: %.3f%n", row, cache.title(), run.statementsPerRequest());
    }
}
