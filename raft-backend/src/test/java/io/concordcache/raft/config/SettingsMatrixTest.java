package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.concordcache.raft.config.SettingsMatrix.Cell;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Each setting, from each source, in each role, has an effect or is named by a message. The starter has Spring's sources. */
@Tag("slow")
class SettingsMatrixTest {
    private static final Map<String, String> NONE = Map.of();
    private static final String LOCAL = "concord:local";

    private final Logger logger = Logger.getLogger(SettingsLoader.class.getPackageName());
    private final LogLines log = new LogLines(logger.getName());

    @TempDir
    Path directory;

    @BeforeEach
    void captureOnlyWarnings() {
        logger.setLevel(Level.WARNING);
        logger.setUseParentHandlers(false);
    }

    @AfterEach
    void restoreLog() {
        logger.setUseParentHandlers(true);
        log.close();
    }

    @TestFactory
    Stream<DynamicTest> noCellIsSilent() throws IOException {
        SettingsMatrix matrix = new SettingsMatrix(directory);
        List<Cell> applications = matrix.applicationCells();
        List<Cell> servers = matrix.serverCells();
        Set<String> options =
                ServerSettings.options().stream().map(CliOption::key).collect(Collectors.toSet());
        return Stream.of(
                column("URI", applications, cell -> application(LOCAL + query(cell), NONE, NONE, cell.others())),
                column(
                        "file",
                        applications,
                        cell -> application(file(cell).toUri().toString(), NONE, NONE, cell.others())),
                column("environment", applications, cell -> application(LOCAL, variable(cell), NONE, cell.others())),
                column(
                        "system property",
                        applications,
                        cell -> application(LOCAL, NONE, property(cell), cell.others())),
                column("properties", applications, cell -> application(LOCAL, NONE, NONE, all(cell))),
                column("MicroProfile Config", applications, cell -> microProfile(property(cell), NONE, cell)),
                column(
                        "MicroProfile Config: variable over file",
                        applications,
                        cell -> microProfile(
                                Map.of("concord." + cell.key(), cell.overridden()),
                                Map.of(MicroProfileConfig.variable("concord." + cell.key()), cell.value()),
                                cell)),
                column(
                        "server: file",
                        servers,
                        cell -> ConsumedSettings.of(ServerSettings.load(
                                new SettingsLoader(NONE, NONE), file(cell).toString(), cell.others()))),
                column("server: environment", servers, cell -> server(variable(cell), NONE, cell.others())),
                column("server: system property", servers, cell -> server(NONE, property(cell), cell.others())),
                column(
                        "server: option",
                        servers.stream()
                                .filter(cell -> options.contains(cell.key()))
                                .toList(),
                        cell -> server(NONE, NONE, all(cell))));
    }

    @Test
    void eachMistypedVariableIsNamed() {
        for (String key : SettingTable.keys(SettingTable.DEFAULT_CACHE)) {
            String mistyped = Setting.variable(key) + "X";
            Map<String, String> variables = Map.of(mistyped, "1");
            assertThatThrownBy(() -> application(LOCAL, variables, NONE, NONE)).hasMessageContaining(mistyped);
            assertThatThrownBy(() -> server(variables, NONE, NONE)).hasMessageContaining(mistyped);
            log.all().clear();
            CliSettings.load(new SettingsLoader(variables, NONE), null, NONE);
            assertThat(log.all()).singleElement().asString().contains(mistyped);
        }
    }

    @Test
    void oneWarningListsAllIgnoredKeysButNoDefaults() {
        application(
                LOCAL + "?listen=127.0.0.1:7800&join=false&limits.caches=5",
                Map.of("CONCORD_ADMIN", "127.0.0.1:7900"),
                NONE,
                NONE);
        assertThat(log.all())
                .containsExactly("These settings have no effect on this single node: listen (URI), admin (environment"
                        + " CONCORD_ADMIN). A single node opens no port, though listen makes it filter classes as a"
                        + " cluster does; to accept clients, also set members to this node's address");
    }

    @Test
    void aServerDoesNotWarnOfVariablesThatPointCommandsAtIt() {
        server(Map.of("CONCORD_SERVERS", SettingSamples.SELF, "CONCORD_TOKEN_FILE", "token"), NONE, NONE);
        assertThat(log.all()).isEmpty();
    }

    @Test
    void aServerStartsWithAMalformedVariableOfClients() {
        server(Map.of("CONCORD_SERVERS", "no port"), NONE, NONE);
        assertThat(log.all()).singleElement().asString().contains("CONCORD_SERVERS");
    }

    private DynamicTest column(String name, List<Cell> cells, SettingsMatrix.Source source) {
        return dynamicTest(
                name + " (" + cells.size() + " cells)",
                () -> assertThat(SettingsMatrix.problems(cells, source, log.all()))
                        .isEmpty());
    }

    private static ConsumedSettings application(
            String uri, Map<String, String> variables, Map<String, String> system, Map<String, String> properties) {
        return ConsumedSettings.of(new SettingsLoader(variables, system)
                .load(URI.create(uri), LoaderFixture.LOADER, SettingsMatrix.properties(properties)));
    }

    private static ConsumedSettings microProfile(Map<String, String> file, Map<String, String> variables, Cell cell) {
        try (MicroProfileApplication application = new MicroProfileApplication(file, variables, NONE)) {
            return ConsumedSettings.of(new SettingsLoader(variables, NONE)
                    .withMicroProfileConfig(application)
                    .load(null, application, SettingsMatrix.properties(cell.others())));
        }
    }

    private static ConsumedSettings server(
            Map<String, String> variables, Map<String, String> system, Map<String, String> options) {
        return ConsumedSettings.of(ServerSettings.load(new SettingsLoader(variables, system), null, options));
    }

    private static String query(Cell cell) {
        return "?" + cell.key() + "="
                + URLEncoder.encode(cell.value(), StandardCharsets.UTF_8).replace("+", "%20");
    }

    private Path file(Cell cell) throws IOException {
        return Files.writeString(directory.resolve("concord.yaml"), cell.key() + ": " + cell.value());
    }

    private static Map<String, String> variable(Cell cell) {
        return Map.of(cell.variable(), cell.value());
    }

    private static Map<String, String> property(Cell cell) {
        return Map.of(SettingTable.PROPERTY_PREFIX + cell.key(), cell.value());
    }

    private static Map<String, String> all(Cell cell) {
        return SettingSamples.with(cell.others(), cell.key(), cell.value());
    }
}
