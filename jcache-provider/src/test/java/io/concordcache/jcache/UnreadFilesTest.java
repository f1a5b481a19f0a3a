package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application has settings in a file that its node does not read. */
class UnreadFilesTest {
    private static final String DEFAULT = "concord:local";

    @TempDir
    private Path classes;

    private final Properties properties = new Properties();

    private void write(String name, String text) throws IOException {
        Files.createDirectories(classes.resolve(name).getParent());
        Files.writeString(classes.resolve(name), text);
    }

    private void addSpringBoot() throws IOException {
        write("org/springframework/boot/SpringApplication.class", "");
    }

    /** Opens and closes a manager for each URI. */
    private List<String> warnings(String... uris) throws IOException {
        try (URLClassLoader application =
                        new URLClassLoader(new URL[] {classes.toUri().toURL()}, null);
                LogLines log = new LogLines("io.concordcache.raft.config")) {
            for (String uri : uris) {
                new ConcordCachingProvider()
                        .getCacheManager(URI.create(uri), application, properties)
                        .close();
            }
            return log.all();
        }
    }

    @Test
    void anUnconfiguredNodeNamesTheUriOnce() throws IOException {
        write("concord.yaml", "caches.default.max-entries: 5");
        assertThat(warnings(DEFAULT, DEFAULT))
                .singleElement()
                .asString()
                .contains("does not read", "concord:classpath:concord.yaml");
    }

    @Test
    void anApplicationThatReadsTheFileMayHaveADefaultManagerToo() throws IOException {
        write("concord.yaml", "caches.default.max-entries: 5");
        assertThat(warnings("concord:classpath:concord.yaml", DEFAULT)).isEmpty();
    }

    @Test
    void aNodeWithOtherSettingsIsDeliberate() throws IOException {
        write("concord.yaml", "caches.default.max-entries: 5");
        properties.setProperty("cluster.name", "test");
        assertThat(warnings(DEFAULT, DEFAULT + "?cluster.name=test")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "application.properties, concord.servers=a:7800",
        "config/application.properties, concord.servers[0] = a:7800",
        "application.yml, 'version: 1|---|concord:|  servers: [a]|  own: 1'",
        "application.yaml, 'concord.servers: a:7800'"
    })
    void springBootNeedsTheStarter(String file, String lines) throws IOException {
        addSpringBoot();
        write(file, lines.replace('|', '\n'));
        assertThat(warnings(DEFAULT, DEFAULT))
                .singleElement()
                .asString()
                .contains(file + " sets concord.servers, which", "concord-spring-boot-starter");
    }

    @Test
    void theCommandLineAndTheFilesOfActiveProfilesCountToo() throws IOException {
        addSpringBoot();
        write("application.yml", "spring.profiles.active: test");
        write("application-test.properties", "concord.servers=a:7800");
        write("application-prod.properties", "concord.members=a:7800");
        assertThat(warnings(DEFAULT)).singleElement().asString().contains("application-test.properties sets");

        String command = System.setProperty(
                "sun.java.command", "shop.jar --spring.profiles.active=prod --concord.servers=a:7800");
        try {
            assertThat(warnings(DEFAULT))
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("The command line sets concord.servers"),
                            line -> assertThat(line).contains("application-prod.properties sets concord.members"));
        } finally {
            System.setProperty("sun.java.command", command);
        }
    }

    @Test
    void ownPropertiesPassedOnesAndInvalidFilesCauseNoWarning() throws IOException {
        addSpringBoot();
        write("application.properties", "concord.own=1\nconcord.cluster.name=test");
        write("application.yml", "version: @project.version@");
        write("application.yaml", "concord: &self {again: *self}");
        properties.setProperty("cluster.name", "test");
        assertThat(warnings(DEFAULT)).isEmpty();
    }

    @Test
    void theAbbreviationTtlIsSpelledOut() {
        properties.setProperty("concord.caches.quotes.ttl", "1m");
        assertThatThrownBy(() -> warnings(DEFAULT))
                .hasMessageContaining("did you mean 'concord.caches.quotes.time-to-live'");
    }
}
