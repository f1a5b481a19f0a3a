package io.concordcache.inventory;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The command {@code tests/run inventory}: fails unless the reports show every test of a tier. */
public final class InventoryCheck {
    /** The number of tests in a tier, and a line for each test or module that did not run. */
    record Result(int tests, List<String> missing) {}

    private InventoryCheck() {}

    /**
     * Checks the project in the working directory, and exits with 1 if a test did not run. The system property {@code
     * inventory.tier} names the tier, and {@code inventory.reports} the directory that is searched for reports.
     *
     * @throws IOException if the POM or a report cannot be read
     */
    public static void main(String[] arguments) throws IOException {
        Path root = Path.of("").toAbsolutePath();
        Tier tier = Tier.valueOf(System.getProperty("inventory.tier", "default").toUpperCase(Locale.ROOT));
        Result result = check(root, tier, root.resolve(System.getProperty("inventory.reports", "")));
        if (!result.missing().isEmpty()) {
            System.err.printf(
                    "These tests are in the tier '%s', but '%s' has not run them:%n", tier.label(), tier.command());
            result.missing().forEach(test -> System.err.println("  " + test));
            System.err.println(
                    "Check their class names, tags and conditions: see \"The inventory\" in docs/testing.md.");
            System.exit(1);
        }
        System.out.printf("All %d tests of the tier '%s' have run.%n", result.tests(), tier.label());
    }

    static Result check(Path root, Tier tier, Path reports) throws IOException {
        List<TestModule> modules = TestModule.findAll(root);
        // All at once, because a test class may extend a contract of another module.
        JavaClasses classes = new ClassFileImporter()
                .importPaths(modules.stream().map(TestModule::classes).toList());
        TestScanner scanner = new TestScanner(classes);
        List<TestId> tests = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (TestModule module : modules) {
            if (module.isOptional() && tier != Tier.LONG) {
                continue;
            }
            if (!Files.isDirectory(module.classes())) {
                missing.add("all of " + root.relativize(module.directory()) + ", which was not compiled");
            }
            classes.stream()
                    .filter(module::contains)
                    .flatMap(type -> scanner.scan(type).entrySet().stream())
                    .filter(test -> module.isOptional() || test.getValue() == tier)
                    .map(Map.Entry::getKey)
                    .forEach(tests::add);
        }
        Set<TestId> executed = TestReports.executed(reports);
        tests.stream()
                .filter(test -> !executed.contains(test))
                .map(TestId::toString)
                .sorted()
                .forEach(missing::add);
        return new Result(tests.size(), missing);
    }
}
