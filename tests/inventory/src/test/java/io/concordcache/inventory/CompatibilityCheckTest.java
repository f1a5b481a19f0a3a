package io.concordcache.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.inventory.CompatibilityCheck.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompatibilityCheckTest {
    private static final String RELEASE = "0.3.0";
    private static final String DIFFERENCES = CompatibilityCheck.differencesFile(RELEASE);
    private static final String MINIMUM = CompatibilityCheck.minimumFile(RELEASE);
    private static final String GET_PASSED = testCase("get", "");
    private static final String PUT_FAILED = testCase("put", "<failure/>");

    @TempDir
    Path root;

    @BeforeEach
    void listOneDifference() throws IOException {
        write(DIFFERENCES, "# comment\n\nA put was lost\n  jcache.OldTest#put\n");
        write(MINIMUM, "jcache 1\n");
        write(CompatibilityCheck.MANUAL, "| A put was lost | It is stored |\n");
    }

    @Test
    void acceptsAListedFailure() throws IOException {
        assertThat(problems(GET_PASSED, PUT_FAILED)).isEmpty();
    }

    @Test
    void rejectsUnlistedFailuresOfMethodsAndClasses() throws IOException {
        assertThat(problems(GET_PASSED, PUT_FAILED, testCase("putAll", "<failure/>"), testCase("", "<error/>")))
                .containsExactly("failed: jcache.OldTest#", "failed: jcache.OldTest#putAll");
    }

    @Test
    void rejectsAListedTestThatPassedOrDidNotRun() throws IOException {
        assertThat(problems(testCase("put", ""))).containsExactly("listed, but passed: jcache.OldTest#put");
        assertThat(problems(GET_PASSED, testCase("put", "<skipped/>")))
                .containsExactly("listed, but did not run: jcache.OldTest#put");
    }

    @Test
    void checksEachInvocation() throws IOException {
        String[] invocations = {testCase("put(int[])[1]", ""), testCase("put(int[])[2]", "<failure/>")};
        assertThat(problems(invocations)).containsExactly("listed, but passed: jcache.OldTest#put[1]");

        write(DIFFERENCES, "A put was lost\n  jcache.OldTest#put[2]\n");
        assertThat(problems(invocations)).isEmpty();
    }

    @Test
    void rejectsTooFewTests() throws IOException {
        write(MINIMUM, "jcache 2\nspring 1\n");
        assertThat(problems(GET_PASSED, PUT_FAILED))
                .containsExactly(
                        "too few tests passed in jcache: 1 of at least 2",
                        "too few tests passed in spring: 0 of at least 1");
    }

    @Test
    void rejectsAnUndocumentedDifference() throws IOException {
        write(CompatibilityCheck.MANUAL, "|  |\n");
        assertThat(problems(GET_PASSED, PUT_FAILED))
                .containsExactly("not in a table of docs/upgrades.md: A put was lost");

        write(DIFFERENCES, "  jcache.OldTest#put\n");
        assertThat(problems(GET_PASSED, PUT_FAILED))
                .containsExactly("listed without a wrong result: jcache.OldTest#put");
    }

    @Test
    void onlyASlowRunNeedsTheSlowTests() throws IOException {
        write(DIFFERENCES, "A put was lost\n  slow jcache.OldTest#put\n");
        write(MINIMUM, "jcache 1\nslow jcache 2\n");
        assertThat(problems(GET_PASSED)).isEmpty();
        assertThat(problems(Scope.SLOW, GET_PASSED))
                .containsExactly(
                        "listed, but did not run: jcache.OldTest#put",
                        "too few tests passed in jcache: 1 of at least 2");
    }

    @Test
    void aSelectionChecksTheTestsThatRan() throws IOException {
        assertThat(problems(Scope.SELECTED, GET_PASSED)).isEmpty();
        assertThat(problems(Scope.SELECTED, testCase("get", "<failure/>")))
                .containsExactly("failed: jcache.OldTest#get");
        assertThat(problems(Scope.SELECTED)).containsExactly("no test ran");
    }

    private List<String> problems(String... testCases) throws IOException {
        return problems(Scope.GATE, testCases);
    }

    private List<String> problems(Scope scope, String... testCases) throws IOException {
        write("TEST-old.xml", "<testsuite>" + String.join("", testCases) + "</testsuite>");
        return CompatibilityCheck.problems(root, RELEASE, scope, TestReports.executed(root));
    }

    private static String testCase(String name, String result) {
        return "<testcase classname='io.concordcache.jcache.OldTest' name='%s'>%s</testcase>".formatted(name, result);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
