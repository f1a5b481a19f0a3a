package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type them take effect, or a message names them. */
class SettingSpellingsTest extends LoaderFixture {
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private final LogLines log = new LogLines(SettingsLoader.class.getPackageName());

    @AfterEach
    void closeLog() {
        log.close();
    }

    private MemberSettings member(String yaml) throws IOException {
        return (MemberSettings) load(file(yaml)).node();
    }

    private Path directoryOf(String path) throws IOException {
        return member("durability: disk\ndirectory: " + path).directory();
    }

    @ParameterizedTest
    @CsvSource({
        "caches.a.max-bytes, 1Gi, 1GB",
        "caches.a.max-bytes, 512m, 512MB",
        "caches.a.max-bytes, 1.5GB, 1536MB",
        "caches.a.max-bytes, 0.125 GiB, 128MB",
        "caches.a.max-bytes, 1.1KB, 1126",
        "caches.a.max-bytes, 1TB, 1024GB",
        "caches.a.max-bytes, 64\u00A0MB, 64MB",
        "caches.a.max-bytes, unlimited\u00A0, unlimited",
        "memory.max, 0.5Gi, 512MB",
        "caches.a.near-cache, false, off",
        "caches.a.near-cache, True, on",
        "caches.a.statistics, on, true",
        "caches.a.statistics, no, false",
        "read-lease, false, off"
    })
    void readsCommonSpellings(String key, String text, String canonical) {
        assertThat(SettingTable.find(key).shown(new RawValue(key, text, Origin.QUERY)))
                .isEqualTo(canonical);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,5GB", "1.500MB", "2048.5", "2048.5B"})
    void refusesAmbiguousSizes(String size) {
        assertThatThrownBy(() -> load(file("caches.a.max-bytes: " + size)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("concord.yaml:1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.name:\u00A0shop",
                "cluster\u00A0:\n  name: shop",
                "cluster:\u00A0\n\u00A0\u00A0name:\u00A0 shop",
                "cluster: \u00A0\r\n  name: shop\r\n\u00A0\r\n"
            })
    void noBreakSpacesAroundKeysAreSpaces(String yaml) throws IOException {
        assertThat(member(yaml).clusterName()).isEqualTo("shop");
        assertThat(log.all()).isEmpty();
    }

    @Test
    void aNoBreakSpaceInANameIsKeptAndReported() throws IOException {
        assertThat(member("cluster.name: shop\u00A0").clusterName()).isEqualTo("shop\u00A0");
        assertThat(log.all()).singleElement().asString().contains("concord.yaml:1", "shop\\u00A0", "no-break space");
    }

    @Test
    void onlyCommentsMayBeInAnotherEncoding() throws IOException {
        String uri = file("cluster.name: größe");
        Path file = directory.resolve("concord.yaml");
        Files.write(file, " # Größe\n".getBytes(WINDOWS), StandardOpenOption.APPEND);
        assertThat(load(uri).node().clusterName()).isEqualTo("größe");
        Files.write(file, "caches.größe.max-entries: 5".getBytes(WINDOWS), StandardOpenOption.APPEND);
        assertThatThrownBy(() -> load(uri)).hasMessageContainingAll("concord.yaml:2", "save the file as UTF-8");
    }

    @Test
    void readsAMembersFileWithWindowsCommentsAndNoBreakSpaces() throws IOException {
        Path file = directory.resolve("members");
        Files.write(file, "# Köln\r\na:1 # Zürich\r\n".getBytes(WINDOWS));
        Files.write(file, "b:1\u00A0\r\n".getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND);
        assertThat(MembersFileReader.read(file)).extracting(Member::id).containsExactly("a:1", "b:1");
        Files.write(file, "köln:1".getBytes(WINDOWS), StandardOpenOption.APPEND);
        assertThatThrownBy(() -> MembersFileReader.read(file))
                .hasMessageContainingAll("line 4", "save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/c", "${DATA}/c", "$DATA/c", "${user.home}/c"})
    void expandsPaths(String path) throws IOException {
        system.put("user.home", directory.toString());
        environment.put("DATA", directory.toString());
        assertThat(directoryOf(path)).isEqualTo(directory.resolve("c"));
        SettingsLoader sources = new SettingsLoader(environment, system);
        assertThat(ServerSettings.load(sources, null, Map.of("directory", path))
                        .member()
                        .directory())
                .isEqualTo(directory.resolve("c"));
        assertThat(CliSettings.load(sources, null, Map.of("tls.enabled", "true", "tls.trust", path))
                        .tls()
                        .trust())
                .isEqualTo(directory.resolve("c"));
    }

    @Test
    void refusesAPathWithAnUnsetOrEmptyVariable() {
        environment.put("EMPTY", "");
        for (String variable : new String[] {"EMPTY", "NO_SUCH_VARIABLE"}) {
            assertThatThrownBy(() -> directoryOf("${" + variable + "}/c"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("concord.yaml:2", "'" + variable + "' is not set");
        }
    }

    @Test
    void aLiteralDirectoryWithDataStillOpens() throws IOException {
        environment.put("DATA", "expanded");
        Path literal = Files.createDirectories(directory.resolve("${DATA}"));
        assertThat(directoryOf(literal.toString())).isEqualTo(directory.resolve("expanded"));
        Files.writeString(literal.resolve("data"), "");
        assertThat(directoryOf(literal.toString())).isEqualTo(literal);
        assertThat(log.all()).singleElement().asString().contains("concord.yaml:2", "not expanded");
        environment.clear();
        assertThat(directoryOf(literal.toString())).isEqualTo(literal);
    }

    @Test
    void warnsOfListenOnASingleNode() throws IOException {
        member("listen: 127.0.0.1:7400\nmembers: 127.0.0.1:7400");
        ServerSettings.load(new SettingsLoader(environment, system), null, Map.of("listen", "127.0.0.1:7400"));
        assertThat(log.all()).isEmpty();
        member("listen: 127.0.0.1:7400");
        assertThat(log.all()).singleElement().asString().contains("listen", "concord.yaml:1", "members");
    }

    @Test
    void commandsWarnOfAMistypedVariable() {
        environment.putAll(Map.of(
                "CONCORD_SERVER", "a:7800",
                "CONCORD_DURABILITY", "disk",
                "CONCORD_PORT", "tcp://10.0.0.1:7800",
                "CONCORD_SERVICE_HOST", "10.0.0.1",
                "CONCORD_HOME", "/opt/concord",
                "CONCORD_HIBERNATE_ENABLED", "false"));
        CliSettings.load(new SettingsLoader(environment, system), null, Map.of());
        assertThat(log.all()).singleElement().asString().contains("CONCORD_SERVER ", "'CONCORD_SERVERS'");
    }
}
