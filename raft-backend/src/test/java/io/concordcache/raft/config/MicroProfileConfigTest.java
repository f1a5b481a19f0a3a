package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.marshal.Marshaller;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

class MicroProfileConfigTest {
    private static final Map<String, String> NONE = Map.of();
    private static final String LOCAL = "concord:local";

    private final LogLines log = new LogLines(SettingsLoader.class.getPackageName());

    @AfterEach
    void restoreLog() {
        log.close();
    }

    private static ConcordSettings load(Map<String, String> file) {
        return load(LOCAL, file, NONE, NONE);
    }

    private static ConcordSettings load(
            String uri, Map<String, String> file, Map<String, String> variables, Map<String, String> system) {
        try (MicroProfileApplication application = new MicroProfileApplication(file, variables, system)) {
            return new SettingsLoader(variables, system)
                    .withMicroProfileConfig(application)
                    .load(URI.create(uri), application, null);
        }
    }

    @Test
    void profilesExpressionsQuotedNamesAndIndexedListsAreRead() {
        ConcordSettings settings = load(Map.of(
                "host", "127.0.0.1",
                "%prod.concord.servers[0]", "${host}:1",
                "%prod.concord.servers[1]", "${host}:2",
                "%dev.concord.durability", "disk",
                "concord.cluster.name", "",
                "concord.caches.\"com.acme.Quotes\".time-to-live", "10m "));
        assertThat(settings.describe())
                .containsPattern("servers = 127.0.0.1:1, ?127.0.0.1:2 .*MicroProfile Config .*application.properties");
        assertThat(settings.cacheSettings("com.acme.Quotes").timeToLive()).isEqualTo(Duration.ofMinutes(10));
        assertThat(log.all()).isEmpty();
    }

    @Test
    void quarkusNamesTheApplicationUnlessASettingDoes() {
        ConcordSettings settings =
                load(Map.of("quarkus.application.name", "office", "concord.caches.names.application", "shop"));
        assertThat(settings.applicationOf("orders")).isEqualTo("office");
        assertThat(settings.applicationOf("names")).isEqualTo("shop");
        assertThat(load(NONE).applicationOf("orders")).isEmpty();
    }

    @Test
    void aVariableOverridesTheSettingOfANamedCache() {
        ConcordSettings settings = load(
                LOCAL,
                Map.of("concord.caches.userProfiles.max-entries", "1", "concord.caches.\"a.b\".max-entries", "1"),
                Map.of("CONCORD_CACHES_USERPROFILES_MAX_ENTRIES", "2", "CONCORD_CACHES__A_B__MAX_ENTRIES", "3"),
                NONE);
        assertThat(settings.cacheSettings("userProfiles").maxEntries()).isEqualTo(2);
        assertThat(settings.cacheSettings("a.b").maxEntries()).isEqualTo(3);
        assertThat(log.all()).isEmpty();
    }

    @Test
    void variablesAndSystemPropertiesKeepTheirMeaning() {
        Map<String, String> variables = Map.of(
                "CONCORD_PORT",
                "tcp://10.0.0.1:7800",
                "CONCORD_HOME",
                "/opt",
                "CONCORD_JAVA_OPTS",
                "${undefined}",
                "CONCORD_CACHES_DEFAULT_MAX_ENTRIES",
                "7");
        Map<String, String> system = Map.of("concord.limits.caches", "9");
        assertThat(load(LOCAL, NONE, variables, system).describe())
                .isEqualTo(new SettingsLoader(variables, system)
                        .load(null, LoaderFixture.LOADER, null)
                        .describe());
        assertThat(log.all()).isEmpty();
    }

    @Test
    void theRegionFactorysPropertiesAreNotRejected() {
        assertThat(load(
                        LOCAL,
                        Map.of("concord.hibernate.namespace", "a"),
                        Map.of("CONCORD_HIBERNATE_ON_UNAVAILABLE", "outbox"),
                        Map.of("concord.hibernate.lock-timeout", "5s")))
                .isEqualTo(SettingsLoader.defaults());
        assertThat(log.all()).isEmpty();
    }

    @Test
    void errorsNameThePropertyAndItsSource() {
        assertThatThrownBy(() -> load(Map.of("concord.server", "a:1")))
                .hasMessageContainingAll("application.properties", "did you mean 'concord.servers'");
        assertThatThrownBy(() -> load(Map.of("concord.durability", "x")))
                .hasMessageContainingAll("application.properties", "durability", "fsync");
        assertThatThrownBy(() -> load(Map.of("concord.servers", "${hosts}")))
                .hasMessageContainingAll("application.properties", "concord.servers", "undefined property");
        assertThatThrownBy(() -> load(Map.of("concord.hibernate.enabled", "true")))
                .hasMessageContainingAll("application.properties", "concord-hibernate-region");
    }

    @Test
    void anApplicationsOwnPropertyOnlyCausesAWarning() {
        assertThat(load(Map.of("concord.uri", LOCAL))).isEqualTo(SettingsLoader.defaults());
        assertThat(log.all()).singleElement().asString().contains("'concord.uri'", "is ignored");
    }

    @Test
    void anotherUriIgnoresItWithAWarning() {
        assertThat(load(
                                LOCAL + "?durability=memory",
                                Map.of("concord.servers", "a b", "concord.server", "a"),
                                NONE,
                                NONE)
                        .node())
                .isEqualTo(SettingsLoader.defaults().node());
        assertThat(log.all()).singleElement().asString().endsWith("ignores servers");
    }

    @ParameterizedTest
    @ValueSource(classes = {Config.class, Test.class}) // with and without the API
    void aFileThatNoImplementationReadsIsRejected(Class<?> library, @TempDir Path root) throws Exception {
        Files.writeString(
                Files.createDirectory(root.resolve("META-INF")).resolve("microprofile-config.properties"),
                "concord.servers=a:1");
        URL[] path = {
            root.toUri().toURL(),
            location(MicroProfileConfig.class),
            location(Marshaller.class),
            location(library),
            location(LoggerFactory.class),
            location(YamlUnicodeReader.class)
        };
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Class<?> type = loader.loadClass(SettingsLoader.class.getName());
            Object settings = type.getMethod("withMicroProfileConfig", ClassLoader.class)
                    .invoke(type.getConstructor(Map.class, Map.class).newInstance(NONE, NONE), loader);
            Method load = type.getMethod("load", URI.class, ClassLoader.class, Properties.class);
            assertThatThrownBy(() -> load.invoke(settings, null, loader, null))
                    .cause()
                    .hasMessageContaining("no MicroProfile Config implementation");
            // The application may read the file itself.
            assertThat(load.invoke(settings, URI.create("concord://127.0.0.1:1"), loader, null))
                    .isNotNull();
            assertThat(load.invoke(settings, null, loader, SettingsMatrix.properties(Map.of("servers", "127.0.0.1:1"))))
                    .isNotNull();
        }
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
