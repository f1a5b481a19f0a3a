package io.concordcache.inventory;

import io.concordcache.inventory.TestReports.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The last step of {@code tests/run compatibility}: fails unless exactly the listed tests of an earlier release failed. */
public final class CompatibilityCheck {
    static final String REPORTS = "tests/compatibility/target";
    static final String MANUAL = "docs/upgrades.md";
    private static final String BASE_PACKAGE = "io.concordcache.";
    private static final String SLOW_PREFIX = "slow ";

    /** The tests that were to run. Each scope expects more than the one before. */
    enum Scope {
        SELECTED,
        GATE,
        SLOW
    }

    /** A line of a list, and the first scope in which its tests must run. */
    private record Entry(Scope scope, String text) {
        static Entry parse(String line) {
            return line.startsWith(SLOW_PREFIX)
                    ? new Entry(Scope.SLOW, line.substring(SLOW_PREFIX.length()))
                    : new Entry(Scope.GATE, line);
        }

        boolean isRequiredIn(Scope run) {
            return run.compareTo(scope) >= 0;
        }
    }

    private record Difference(String wrongResult, Entry test) {
        boolean covers(Execution execution) {
            String name = BASE_PACKAGE + test.text();
            return name.equals(execution.name()) || name.equals(execution.test().toString());
        }
    }

    private CompatibilityCheck() {}

    /**
     * Checks the project in the working directory, and exits with 1 if there is a problem.
     *
     * @param arguments the release, and {@code selected}, {@code gate} or {@code slow}
     * @throws IOException if a list, the manual or a report cannot be read
     */
    public static void main(String[] arguments) throws IOException {
        String release = arguments[0];
        Scope scope = Scope.valueOf(arguments[1].toUpperCase(Locale.ROOT));
        Path root = Path.of("").toAbsolutePath();
        List<Execution> executions = TestReports.executed(root.resolve(REPORTS));
        List<String> problems = problems(root, release, scope, executions);
        if (!problems.isEmpty()) {
            System.err.println("The tests of " + release + " did not give the expected results:");
            problems.forEach(problem -> System.err.println("  " + problem));
            System.err.printf(
                    "The reports are in %s. List a failure in %s only if the test expects a wrong result.%n",
                    REPORTS, differencesFile(release));
            System.exit(1);
        }
        long failed = executions.stream().filter(Execution::failed).count();
        System.out.printf(
                "%d tests of %s passed, and %d failed as expected.%n", executions.size() - failed, release, failed);
    }

    static String differencesFile(String release) {
        return "tests/compatibility/" + release + "/differences";
    }

    static String minimumFile(String release) {
        return "tests/compatibility/" + release + "/minimum";
    }

    static List<String> problems(Path root, String release, Scope scope, List<Execution> executions)
            throws IOException {
        List<String> problems = new ArrayList<>();
        if (executions.isEmpty()) {
            problems.add("no test ran");
        }
        List<Difference> differences = differences(root.resolve(differencesFile(release)));
        for (Execution execution : executions) {
            boolean isListed = differences.stream().anyMatch(difference -> difference.covers(execution));
            if (execution.failed() != isListed) {
                problems.add((isListed ? "listed, but passed: " : "failed: ")
                        + execution.name().replace(BASE_PACKAGE, ""));
            }
        }
        String manual = Files.readString(root.resolve(MANUAL));
        for (Difference difference : differences) {
            if (difference.test().isRequiredIn(scope) && executions.stream().noneMatch(difference::covers)) {
                problems.add("listed, but did not run: " + difference.test().text());
            }
            if (difference.wrongResult().isEmpty()) {
                problems.add(
                        "listed without a wrong result: " + difference.test().text());
            } else if (!manual.contains("| " + difference.wrongResult() + " |")) {
                problems.add("not in a table of " + MANUAL + ": " + difference.wrongResult());
            }
        }
        for (String line : lines(root.resolve(minimumFile(release)))) {
            Entry minimum = Entry.parse(line);
            String[] packageAndCount = minimum.text().split(" +", 2);
            long passed = executions.stream()
                    .filter(execution ->
                            !execution.failed() && execution.name().startsWith(BASE_PACKAGE + packageAndCount[0] + "."))
                    .count();
            if (minimum.isRequiredIn(scope) && passed < Long.parseLong(packageAndCount[1])) {
                problems.add("too few tests passed in %s: %d of at least %s"
                        .formatted(packageAndCount[0], passed, packageAndCount[1]));
            }
        }
        return problems.stream().distinct().sorted().toList();
    }

    private static List<Difference> differences(Path file) throws IOException {
        List<Difference> differences = new ArrayList<>();
        String wrongResult = "";
        for (String line : lines(file)) {
            if (line.startsWith(" ")) {
                differences.add(new Difference(wrongResult, Entry.parse(line.strip())));
            } else {
                wrongResult = line;
            }
        }
        return differences;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(String::stripTrailing)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }
}
