package io.concordcache.inventory;

import io.concordcache.inventory.TestReports.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The last step of {@code tests/run compatibility}: fails unless exactly the listed tests of the previous release failed. */
public final class CompatibilityCheck {
    static final String REPORTS = "tests/compatibility/target";
    static final String DIFFERENCES = "tests/compatibility/differences";
    static final String MINIMUM = "tests/compatibility/minimum";
    static final String MANUAL = "docs/upgrades.md";
    private static final String BASE_PACKAGE = "io.concordcache.";

    private record Difference(String wrongResult, String test) {
        boolean covers(Execution execution) {
            String name = BASE_PACKAGE + test;
            return name.equals(execution.name()) || name.equals(execution.test().toString());
        }
    }

    private CompatibilityCheck() {}

    /**
     * Checks the project in the working directory, and exits with 1 if there is a problem.
     *
     * @throws IOException if a list, the manual or a report cannot be read
     */
    public static void main(String[] arguments) throws IOException {
        Path root = Path.of("").toAbsolutePath();
        List<Execution> executions = TestReports.executed(root.resolve(REPORTS));
        List<String> problems = problems(root, executions);
        if (!problems.isEmpty()) {
            System.err.println("The previous release's tests did not give the expected results:");
            problems.forEach(problem -> System.err.println("  " + problem));
            System.err.printf(
                    "The reports are in %s. List a failure in %s only if the test expects a wrong result.%n",
                    REPORTS, DIFFERENCES);
            System.exit(1);
        }
        long failed = executions.stream().filter(Execution::failed).count();
        System.out.printf(
                "%d tests of the previous release passed, and %d failed as expected.%n",
                executions.size() - failed, failed);
    }

    static List<String> problems(Path root, List<Execution> executions) throws IOException {
        List<String> problems = new ArrayList<>();
        List<Difference> differences = differences(root);
        for (Execution execution : executions) {
            boolean isListed = differences.stream().anyMatch(difference -> difference.covers(execution));
            if (execution.failed() != isListed) {
                problems.add((isListed ? "listed, but passed: " : "failed: ")
                        + execution.name().replace(BASE_PACKAGE, ""));
            }
        }
        String manual = Files.readString(root.resolve(MANUAL));
        for (Difference difference : differences) {
            if (executions.stream().noneMatch(difference::covers)) {
                problems.add("listed, but did not run: " + difference.test());
            }
            if (difference.wrongResult().isEmpty()) {
                problems.add("listed without a wrong result: " + difference.test());
            } else if (!manual.contains("| " + difference.wrongResult() + " |")) {
                problems.add("not in a table of " + MANUAL + ": " + difference.wrongResult());
            }
        }
        for (String line : lines(root.resolve(MINIMUM))) {
            String[] packageAndCount = line.split(" +", 2);
            long passed = executions.stream()
                    .filter(execution ->
                            !execution.failed() && execution.name().startsWith(BASE_PACKAGE + packageAndCount[0] + "."))
                    .count();
            if (passed < Long.parseLong(packageAndCount[1])) {
                problems.add("too few tests passed in %s: %d of at least %s"
                        .formatted(packageAndCount[0], passed, packageAndCount[1]));
            }
        }
        return problems.stream().distinct().sorted().toList();
    }

    private static List<Difference> differences(Path root) throws IOException {
        List<Difference> differences = new ArrayList<>();
        String wrongResult = "";
        for (String line : lines(root.resolve(DIFFERENCES))) {
            if (line.startsWith(" ")) {
                differences.add(new Difference(wrongResult, line.strip()));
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
