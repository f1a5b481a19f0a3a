package io.concordcache.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tests/run all} on steps of its own. */
@Tag("system")
@Timeout(120)
class RunAllScriptTest {
    private record Run(Process process, Path output) {
        String exitsWith(int code) throws Exception {
            int actual = process.waitFor();
            String printed = Files.readString(output);
            assertThat(actual).as(printed).isEqualTo(code);
            return printed;
        }
    }

    @TempDir
    Path root;

    @BeforeEach
    void copyScripts() throws IOException {
        Path tests = Files.createDirectory(root.resolve("tests"));
        for (String script : List.of("run", "all", "seed.sh", "prerequisites")) {
            Files.copy(Path.of("..", script), tests.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private void steps(String... lines) throws IOException {
        Files.write(root.resolve("tests/steps"), List.of(lines));
    }

    private Run start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(root.resolve("tests/run").toString(), "all"));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(root, "output", ".txt");
        return new Run(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start(),
                output);
    }

    private List<String> ran() throws IOException {
        return Files.readAllLines(root.resolve("ran"));
    }

    @Test
    void itContinuesAfterAFailureAndResumesWithTheFailedStep() throws Exception {
        steps("a - echo a >>ran; test -f fixed", "b - echo b >>ran");

        assertThat(start().exitsWith(1))
                .containsPattern("a +failed .* see tests/target/all/a/log")
                .contains("1 passed, 1 failed, 0 not run");
        Files.createFile(root.resolve("fixed"));
        assertThat(start("--resume").exitsWith(0)).contains("2 passed, 0 failed, 0 not run");

        assertThat(ran()).containsExactly("a", "b", "a");
    }

    @Test
    void withoutResumeTheSelectedStepsRunAgain() throws Exception {
        steps("a - echo a >>ran", "b - echo b >>ran");

        assertThat(start("b").exitsWith(0)).contains("1 passed, 0 failed, 1 not run");
        start().exitsWith(0);
        assertThat(start("c").exitsWith(2)).contains("'c'", "the steps are a b");

        assertThat(ran()).containsExactly("b", "a", "b");
    }

    @Test
    void eachRunTakesANewSeedUnlessItResumesOrReplays() throws Exception {
        steps("a - echo $TEST_SEED >>ran; false");

        String printed = start().exitsWith(1);
        String seed = ran().get(0);
        start("--resume").exitsWith(1);
        start().exitsWith(1);
        start("--seed", seed, "a").exitsWith(1);

        assertThat(ran()).map(seed::equals).containsExactly(true, true, false, true);
        assertThat(printed)
                .contains("Seed " + seed + "; replay with tests/run all --seed " + seed + "\n")
                .containsPattern("a +failed .* " + seed + " .* replay with tests/run all --seed " + seed + " a\n");
    }

    @Test
    void anotherSeedDoesNotHideTheFailedStepOfARotation() throws Exception {
        steps("a - true", "[rotate]", "b - true", "c - echo $TEST_SEED >>ran; false");
        start("--seed", "3").exitsWith(1);
        start("--seed", "2", "a").exitsWith(0);
        start("--resume").exitsWith(1);
        assertThat(ran()).containsExactly("3", "3");
        assertThat(start("--resume", "--seed", "2").exitsWith(1)).contains("2 passed, 1 failed");
    }

    @Test
    void aBadSeedIsRefused() throws Exception {
        steps("a - true");

        assertThat(start("--seed").exitsWith(2)).contains("--seed needs a number");
        for (String seed : List.of("a", "0", "-1", "010", "1000000000")) {
            assertThat(start("--seed", seed).exitsWith(2)).contains("not '" + seed + "'");
        }
    }

    @Test
    void theSeedSelectsOneStepOfEachRotation() throws Exception {
        steps("[rotate]", "a - echo a >>ran", "b - echo b >>ran", "[rotate]", "x - echo x >>ran", "y - echo y >>ran");

        for (String seed : List.of("4", "5", "6", "7")) {
            assertThat(start("--seed", seed).exitsWith(0)).contains("2 passed, 0 failed, 0 not run");
        }
        start("--seed", "7", "a").exitsWith(0);

        assertThat(ran()).containsExactly("a", "x", "b", "x", "a", "y", "b", "y", "a");
    }

    @Test
    void theFullRunHasAllStepsAtFullSizeAndItsOwnResults() throws Exception {
        steps(
                "[rotate]",
                "a - echo $(size small large) >>ran",
                "b - echo b >>ran",
                "[normal]",
                "c - echo c >>ran",
                "[full]",
                "d - echo d >>ran; false");

        start("--seed", "2").exitsWith(0);
        assertThat(start("--full", "--resume", "--seed", "2").exitsWith(1))
                .contains("replay with tests/run all --full --seed 2 d");

        assertThat(ran()).containsExactly("small", "c", "large", "b", "d");
    }

    @Test
    void aNamedTestPassesTheSeedAndTheMatrixToMaven() throws Exception {
        steps(
                "a - tests/run fuzz --print >>ran",
                "b - unset TEST_MATRIX; tests/run fuzz --seed 8 --print >>ran",
                "c - tests/run inventory --print >>ran");

        start("--seed", "7").exitsWith(0);

        assertThat(ran().get(0)).endsWith("-Dtest.seed=7 -Dtest.matrix=pairwise");
        assertThat(ran().get(1)).endsWith("-Dtest.seed=8 -Dtest.matrix=full");
        assertThat(ran().get(2)).endsWith("exec:java");
    }

    @Test
    void theInventoryIsRepeatedWhenAnotherStepHasRun() throws Exception {
        Files.writeString(
                root.resolve("tests/steps"), "a - false\ninventory - echo inventory >>ran"); // no final newline

        start().exitsWith(1);
        start("--resume").exitsWith(1);

        assertThat(ran()).containsExactly("inventory", "inventory");
    }

    @Test
    void aStepThatWouldRunNothingIsRefused() throws Exception {
        steps("a -");
        assertThat(start().exitsWith(2)).contains("'a' in tests/steps");
        steps("b - false", "b - true");
        assertThat(start().exitsWith(2)).contains("'b' in tests/steps");
    }

    @Test
    void aMissingPrerequisiteIsNamedAndFailsTheRun() throws Exception {
        steps("a chromium true");
        Files.writeString(root.resolve("tests/prerequisites"), "#!/bin/sh\necho \"Missing: $1\" >&2; exit 1\n");

        assertThat(start().exitsWith(1)).containsPattern("a +not run .* Missing: chromium");
    }

    @Test
    void anInterruptionEndsTheStepAndTheNextRunResumesWithIt() throws Exception {
        steps(
                "a - echo a >>ran",
                "b - echo b >>ran; test -f started || { touch started; tail -f ran | cat; }",
                "c - echo c >>ran");
        Run first = start();
        try {
            await().forever().until(() -> Files.exists(root.resolve("started")));
            assertThat(start("--resume").exitsWith(2)).contains("another run");
        } finally {
            first.process().destroy();
        }

        assertThat(first.exitsWith(130))
                .containsPattern("b +not run .* interrupted")
                .contains("1 passed, 0 failed, 2 not run");
        start("--resume").exitsWith(0); // a surviving process would hold the lock
        assertThat(ran()).containsExactly("a", "b", "b", "c");
    }

    @Test
    void onlyTheReportsThatAStepWroteAreKept() throws Exception {
        Files.createFile(root.resolve("TEST-old.xml"));
        steps("a - touch -d '1 second' TEST-new.xml");

        start().exitsWith(0);

        assertThat(root.resolve("tests/target/all/a/reports").toFile().list()).containsExactly("TEST-new.xml");
    }
}
