package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that must pass on every application server. Two server processes share a database and Concord. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ServerContract {
    private Backend backend;
    private Server first;
    private Server second;

    /** Starts a server with its files in a new directory, the WAR deployed, and the URL as its default data source. */
    abstract Server start(Path directory, Path war, String jdbcUrl) throws IOException;

    @BeforeAll
    void startServers(@TempDir Path directory) throws IOException, SQLException {
        backend = new Backend();
        backend.execute("create table Country (code varchar(255) primary key, name varchar(255))");
        Path war = Files.copy(Path.of("target", "example.war"), directory.resolve("example.war"));
        try (FileSystem archive = FileSystems.newFileSystem(war)) {
            Path unit = archive.getPath("WEB-INF/classes/META-INF/persistence.xml");
            Files.writeString(
                    unit,
                    Files.readString(unit)
                            .replace("concord:local", backend.concordUri())
                            .replace("drop-and-create", "none"));
        }
        first = start(directory.resolve("first"), war, backend.jdbcUrl());
        second = start(directory.resolve("second"), war, backend.jdbcUrl());
    }

    @AfterAll
    void stopServers() throws SQLException {
        Stream.of(first, second).filter(Objects::nonNull).forEach(Server::close);
        if (backend != null) {
            backend.close();
        }
    }

    @Test
    void theSecondCallOfAnAnnotatedMethodIsAHit() throws Exception {
        assertThat(first.get("example/quotes/tea")).isEqualTo("3");
        assertThat(first.get("example/quotes")).isEqualTo("asked 1, hits 0");
        assertThat(first.get("example/quotes/tea")).isEqualTo("3");
        assertThat(first.get("example/quotes")).isEqualTo("asked 1, hits 1");
        first.delete("example/quotes/tea");
        assertThat(first.get("example/quotes/tea")).isEqualTo("3");
        assertThat(first.get("example/quotes")).isEqualTo("asked 2, hits 1");
    }

    @Test
    void concordServesWhatTheOtherServerHasSaved() throws Exception {
        first.put("example/countries/de", "Germany");
        backend.execute("update Country set name = 'only in the database' where code = 'de'");
        assertHit(second, "de", "Germany");

        backend.clearCache("hibernate:example." + Country.class.getName());
        assertThat(second.get("example/countries/de")).isEqualTo("only in the database");
    }

    @Test
    void eachServerSeesTheOthersCommitAtOnce() throws Exception {
        first.put("example/countries/fr", "France");
        assertThat(second.get("example/countries/fr")).isEqualTo("France");
        assertHit(second, "fr", "France");

        first.put("example/countries/fr", "La France");
        assertHit(second, "fr", "La France");
        assertHit(first, "fr", "La France");

        second.put("example/countries/fr", "Frankreich");
        assertHit(first, "fr", "Frankreich");
    }

    /** Asserts that the server finds this name with one second-level cache hit and no SQL statement. */
    private static void assertHit(Server server, String code, String name) throws Exception {
        String[] before = server.get("example/countries").split(", hits ");
        assertThat(server.get("example/countries/" + code)).isEqualTo(name);
        assertThat(server.get("example/countries"))
                .isEqualTo(before[0] + ", hits " + (Integer.parseInt(before[1]) + 1));
    }

    @Test
    void healthShowsTheStore() throws Exception {
        assertThat(first.readiness().replaceAll("\\s", ""))
                .containsPattern("\\{[^{}]*\"name\":\"concord\"[^{}]*(\\{[^{}]*\"lag\":0[^{}]*})?[^{}]*}")
                .contains("\"lag\":0")
                .doesNotContain("DOWN");
    }
}
