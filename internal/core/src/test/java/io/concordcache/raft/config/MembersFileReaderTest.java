package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembersFileReaderTest {
    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("members");
    }

    private ClusterSettings cluster(String... more) {
        Properties properties = new Properties();
        properties.setProperty("members.file", file.toString());
        properties.setProperty("member", "b");
        for (int i = 0; i < more.length; i += 2) {
            properties.setProperty(more[i], more[i + 1]);
        }
        SettingsLoader loader = new SettingsLoader(Map.of(), Map.of());
        return ((MemberSettings)
                        loader.load(URI.create("concord:local"), getClass().getClassLoader(), properties)
                                .node())
                .cluster();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void namesTheMembers(String encoding) throws IOException {
        Files.write(
                file,
                "# of the shop\r\na=h1:7800\r\n\r\n b=h2:7800 # the new one\r\nc=h3:7800"
                        .getBytes(Charset.forName(encoding)));
        assertThat(cluster().members())
                .containsExactly(new Member("a", "h1", 7800), new Member("b", "h2", 7800), new Member("c", "h3", 7800));
        Files.writeString(file, "a=h1:7800,b=h2:7800,d=h4:7800\n");
        assertThat(cluster().members()).extracting(Member::id).containsExactly("a", "b", "d");
    }

    @Test
    void reportsErrorsWithTheirLine() throws IOException {
        assertThatThrownBy(this::cluster)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(file + " does not exist")
                .hasMessageContaining("members.file");
        Files.writeString(file, "# nobody yet\n");
        assertThatThrownBy(this::cluster).hasMessageContaining("names no members");
        Files.writeString(file, "a=h1:7800\nb=h2\n");
        assertThatThrownBy(this::cluster)
                .hasMessageContaining("line 2 of " + file)
                .hasMessageContaining("'b=h2'");
        Files.write(file, "é=h1:7800".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(this::cluster).hasMessageContaining(file.toString());
        Files.writeString(file, "a=h1:7800\nb=h2:7800\nc=h3:7800\n");
        assertThatThrownBy(() -> cluster("members", "a:1,b:1,c:1")).hasMessageContaining("so does members; keep one");
    }

    @Test
    void startEmptyRequiresAFixedMemberList() throws IOException {
        Files.writeString(file, "a=h1:7800\nb=h2:7800\nc=h3:7800\n");
        assertThat(cluster("lost-majority", "start-empty").startsEmpty()).isTrue();
        assertThat(cluster().startsEmpty()).isFalse();
        assertThatThrownBy(() -> cluster("lost-majority", "start-empty", "members.voters", "3"))
                .hasMessageContaining("dynamic membership");
        assertThatThrownBy(() -> cluster("lost-majority", "start-empty", "join", "true"))
                .hasMessageContaining("join is true");
    }
}
