package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the application in Quarkus, as {@code examples/jakarta-quarkus} has packaged it. */
class PortableQuarkusIT extends ServerContract {
    private static final Path BUILD =
            Path.of("../jakarta-quarkus/target").toAbsolutePath().normalize();

    @Override
    Server start(Path directory, String properties) throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("config")).resolve("application.properties"), properties);
        int port = FreePorts.port();
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dquarkus.http.port=" + port,
                "-Dquarkus.datasource.jdbc.url=" + database.url(),
                "-Dquarkus.datasource.username=sa",
                "-Dquarkus.datasource.password=sa",
                "-jar",
                BUILD.resolve("quarkus-app/quarkus-run.jar").toString());
        command.directory(directory.toFile()).environment().put("JDK_JAVA_OPTIONS", Server.JVM_OPTIONS);
        return new Server(port, port, Path.of("target", "quarkus-" + directory.getFileName() + ".log"), command);
    }

    /** Quarkus reads the persistence unit at build time, so the test cannot replace it. */
    @Test
    void thePackagedConfigurationIsThatOfTheManual() throws IOException {
        assertThat(Files.readAllLines(BUILD.resolve("classes/META-INF/persistence.xml")))
                .containsSubsequence(Manual.persistenceUnit().lines().toList());
        assertThat(Files.readAllLines(BUILD.resolve("classes/application.properties")))
                .filteredOn(line -> line.startsWith("concord."))
                .containsExactly(Manual.snippet("Quarkus", "concord.").strip());
    }
}
