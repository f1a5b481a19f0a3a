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

    @Test
    void springBootNeedsTheStarter() throws IOException {
        addSpringBoot();
        assertThat(warnings(DEFAULT, DEFAULT))
                .singleElement()
                .asString()
                .contains("runs alone", "concord.servers", "concord-spring-boot-starter");
    }

    @Test
    void springBootMayConfigureANodeWithoutTheStarter() throws IOException {
        addSpringBoot();
        assertThat(warnings(DEFAULT + "?cluster.name=test")).isEmpty();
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
