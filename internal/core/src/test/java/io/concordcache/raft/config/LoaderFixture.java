package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;

/** Sets up the sources of settings and loads from them. */
abstract class LoaderFixture {
    static final ClassLoader LOADER = LoaderFixture.class.getClassLoader();

    @TempDir
    Path directory;

    final Map<String, String> environment = new TreeMap<>();
    final Map<String, String> system = new TreeMap<>();
    final Properties properties = new Properties();

    ConcordSettings load(String uri) {
        return new SettingsLoader(environment, system).load(URI.create(uri), LOADER, properties);
    }

    String file(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("concord.yaml"), yaml);
        return "concord:" + file.toUri();
    }

    void assertUnknown(String uri, String message) {
        assertThatThrownBy(() -> load(uri))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("unknown setting")
                .hasMessageContaining(message);
    }
}
