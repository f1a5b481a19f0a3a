package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** File URIs on in-memory file systems with the path syntax of Windows and of Unix. */
class FileUriTest {
    private static final Configuration WINDOWS = Configuration.windows().toBuilder()
            .setRoots("C:\\", "D:\\", "\\\\files\\share\\")
            .setWorkingDirectory("C:\\app")
            .build();

    private static String clusterName(Configuration platform, String path, String uri) throws IOException {
        try (FileSystem fileSystem = Jimfs.newFileSystem(platform)) {
            Path file = fileSystem.getPath(path);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "cluster:\r\n  name: shop\r\n");
            return new SettingsLoader(Map.of(), Map.of(), fileSystem)
                    .load(URI.create(uri), FileUriTest.class.getClassLoader(), null)
                    .node()
                    .clusterName();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "file:/C:/app/concord.yaml, C:\\app\\concord.yaml",
        "file:///C:/app/concord.yaml, C:\\app\\concord.yaml",
        "file://C:/app/concord.yaml, C:\\app\\concord.yaml",
        "file:///c%3A/app/concord.yaml, C:\\app\\concord.yaml",
        "file:/D:/Program%20Files/B%C3%BCro/concord.yaml, D:\\Program Files\\Büro\\concord.yaml",
        "file:////files/share/app/concord.yaml, \\\\files\\share\\app\\concord.yaml",
        "concord:file:/C:/app/concord.yaml?durability=memory, C:\\app\\concord.yaml",
        "concord:file:C:/app/concord.yaml, C:\\app\\concord.yaml",
        "concord:file:conf/concord.yaml, C:\\app\\conf\\concord.yaml"
    })
    void readsWindowsPaths(String uri, String path) throws IOException {
        assertThat(clusterName(WINDOWS, path, uri)).isEqualTo("shop");
    }

    @Test
    void aDriveLetterIsAnOrdinaryDirectoryOnUnix() throws IOException {
        assertThat(clusterName(Configuration.unix(), "/C:/concord.yaml", "file:/C:/concord.yaml"))
                .isEqualTo("shop");
    }

    @Test
    void aMissingFileIsReportedByItsWindowsPath() {
        assertThatThrownBy(() -> clusterName(WINDOWS, "C:\\app\\concord.yaml", "file:/C:/app/other.yaml"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("(C:\\app\\other.yaml) does not exist");
    }
}
