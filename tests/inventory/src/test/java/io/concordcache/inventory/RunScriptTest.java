package io.concordcache.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code tests/run NAME} with a Maven that succeeds, and leaves a given report. */
@Tag("system")
@Timeout(60)
class RunScriptTest {
    @TempDir
    Path root;

    private void install(String testCases, long ageSeconds) throws IOException {
        Path tests = Files.createDirectory(root.resolve("tests"));
        for (String script : List.of("run", "seed.sh")) {
            Files.copy(Path.of("..", script), tests.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Path maven = Files.writeString(root.resolve("mvn"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
        Path report = Files.createDirectories(root.resolve("internal/core/target/surefire-reports"))
                .resolve("TEST-A.xml");
        Files.writeString(report, "<testsuite>\n" + testCases + "\n</testsuite>\n");
        Files.setLastModifiedTime(report, FileTime.from(Instant.now().minusSeconds(ageSeconds)));
    }

    @ParameterizedTest
    @CsvSource({
        "<testcase name=\"a\"/>, -600, true",
        "<testcase name=\"a\"/>, 600, false",
        "<testcase name=\"a\"><skipped/></testcase>, -600, false",
        "'', -600, false"
    })
    void itPassesOnlyWithANewReportOfATestThatRan(String testCases, long ageSeconds, boolean passes) throws Exception {
        install(testCases, ageSeconds);
        ProcessBuilder builder =
                new ProcessBuilder(root.resolve("tests/run").toString(), "fuzz").redirectErrorStream(true);
        builder.environment().put("PATH", root + ":" + System.getenv("PATH"));
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(printed).isEqualTo(passes ? 0 : 2);
        assertThat(printed.contains("fuzz has run no test")).isNotEqualTo(passes);
    }
}
