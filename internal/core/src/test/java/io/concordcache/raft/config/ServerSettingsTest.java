package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of {@code concord server} and of the commands. */
class ServerSettingsTest {
    @TempDir
    Path directory;

    private final Map<String, String> environment = new TreeMap<>();
    private final Map<String, String> options = new TreeMap<>();

    private ServerSettings server(String... yaml) throws IOException {
        return ServerSettings.load(new SettingsLoader(environment, Map.of()), file(yaml), options);
    }

    private ClientSettings client(String... yaml) throws IOException {
        return CliSettings.load(new SettingsLoader(environment, Map.of()), file(yaml), options);
    }

    private String file(String... yaml) throws IOException {
        return Files.write(directory.resolve("concord.yaml"), List.of(yaml)).toString();
    }

    private static ClusterSettings alone(String member) {
        Member self = Member.parse(member);
        return new ClusterSettings(self, List.of(self), false);
    }

    @Test
    void defaultsToAOneMemberCluster() throws IOException {
        assertThat(server())
                .extracting(ServerSettings::member, ServerSettings::admin, ServerSettings::adminRequiresCertificate)
                .containsExactly(MemberSettings.memory().with(alone("127.0.0.1:7800")), null, false);
    }

    @Test
    void aDirectoryImpliesADurabilityThatFollowsTheVoters() throws IOException {
        options.put("directory", "/data");
        assertThat(server().member())
                .isEqualTo(DurableSettings.of(Durability.BY_VOTERS, Path.of("/data"))
                        .with(alone("127.0.0.1:7800")));
        environment.put("CONCORD_DURABILITY", "fsync");
        assertThat(server().member().durability()).isEqualTo(Durability.FSYNC);
    }

    @Test
    void aLaterSourceOverridesTheOneBefore() throws IOException {
        assertThat(server("snapshot.entries: 100000").member().snapshots().explicit())
                .containsExactly(SnapshotTriggers.Trigger.ENTRIES);
        assertThat(server("snapshot.entries: 5").member().snapshots().entries()).isEqualTo(5);
        environment.put("CONCORD_SNAPSHOT_ENTRIES", "6");
        assertThat(server("snapshot.entries: 5").member().snapshots().entries()).isEqualTo(6);
        options.put("snapshot.entries", "7");
        assertThat(server("snapshot.entries: 5").member().snapshots().entries()).isEqualTo(7);
    }

    @Test
    void readsTheSameVariablesAsApplications() throws IOException {
        environment.putAll(Map.of(
                "CONCORD_READ_LEASE", "off",
                "CONCORD_LIMITS_VALUE", "1MB",
                "CONCORD_LIMITS_CACHES", "5",
                "CONCORD_SNAPSHOT_INTERVAL", "1m",
                "CONCORD_LINK_COMPRESSION", "lz4",
                "CONCORD_ADMIN", "127.0.0.1:7900",
                "CONCORD_ADMIN_CLIENT_CERTIFICATE", "required",
                "CONCORD_JAVA_OPTS", "-Xmx1g",
                "CONCORD_SERVERS", "a:7800", // for the commands in the same shell
                "CONCORD_TOKEN_VALUE", "0123456789-0123456789"));
        ServerSettings server = server();
        assertThat(server.member().readLease()).isZero();
        assertThat(server.member().limits().valueBytes()).isEqualTo(1 << 20);
        assertThat(server.member().security().limits().caches()).isEqualTo(5);
        assertThat(server.member().snapshots().interval()).isEqualTo(Duration.ofMinutes(1));
        assertThat(server.member().linkCompression()).isEqualTo(Compression.LZ4);
        assertThat(server.admin()).isEqualTo(new HostPort("127.0.0.1", 7900));
        assertThat(server.adminRequiresCertificate()).isTrue();
        environment.put("CONCORD_MEMBERS_DNS", "none.invalid");
        assertThatThrownBy(this::server)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("members.dns = 'none.invalid' (environment CONCORD_MEMBERS_DNS)");
    }

    @Test
    void acceptsLegacyOptionForms() throws IOException {
        options.putAll(Map.of("read-lease", "0s", "listen", "one=127.0.0.1:7801"));
        assertThat(server().member().readLease()).isZero();
        assertThat(server().member().cluster()).isEqualTo(alone("one=127.0.0.1:7801"));
        assertThat(Objects.requireNonNull(server().member().listen()).getPort()).isEqualTo(7801);
        options.put("read-lease", "1h");
        assertThat(server().member().readLease()).isEqualTo(Duration.ofHours(1));
        assertThat(ServerSettings.options().stream().flatMap(option -> option.names().stream()))
                .contains(
                        "--members", "--member", "--directory", "--durability", "--cluster-name", "--listen", "--join")
                .contains("--operation-timeout", "--read-lease", "--link-compression", "--plaintext", "--access-file")
                .contains("--tls", "--tls-certificate", "--tls-key", "--tls-keystore", "--tls-keystore-password-file")
                .contains("--tls-trust", "--tls-client-certificate", "--admin", "--admin-client-certificate")
                .contains("--limit-connections", "--limit-connections-per-address", "--limit-caches")
                .doesNotContain("--tls-keystore-password", "--servers");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "durability | fsnc | durability = 'fsnc' (option --durability) is not an allowed value",
                "members | a:1,b:1,c:1 | none of the members",
                "durability | disk | directory is not set; set directory",
                "access.file | /a | tls.enabled is false: clients cannot authenticate without TLS; set both (access.file: option",
                "tls.key | /k | (tls.key: option --tls-key; tls.enabled: default)",
            })
    void anErrorNamesTheOption(String key, String text, String message) {
        options.put(key, text);
        assertThatThrownBy(this::server)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .message()
                .hasLineCount(1);
    }

    @Test
    void rejectsTyposAndClientSettings() {
        assertThatThrownBy(() -> server("snapshot.entrys: 5"))
                .hasMessageContaining("concord.yaml:1); did you mean 'snapshot.entries'?");
        assertThatThrownBy(() -> server("servers: a:7800")).hasMessageContaining("servers is for clients, but this is");
        environment.put("CONCORD_SNAPSHOT_ENTRYS", "5");
        assertThatThrownBy(this::server).hasMessageContaining("did you mean 'CONCORD_SNAPSHOT_ENTRIES'?");
    }

    @Test
    void commandsReadClientSettingsFromTheSameSources() throws IOException {
        Member here = Member.parse("127.0.0.1:7800");
        environment.putAll(Map.of(
                "CONCORD_MEMBERS", "a:7800,b:7800,c:7800",
                "CONCORD_DIRECTORY", "/data",
                "CONCORD_DURABILTY", "disk"));
        assertThat(client("snapshot.entries: 5", "access.file: /a", "cluster.name: x"))
                .isEqualTo(ClientSettings.of("x", List.of(here)));
        environment.putAll(Map.of(
                "CONCORD_SERVERS", "a:7800",
                "CONCORD_TLS_ENABLED", "true",
                "CONCORD_TLS_TRUST", "/t",
                "CONCORD_TOKEN_VALUE", "0123456789-0123456789"));
        options.put("cluster.name", "y");
        TlsSettings tls = new TlsSettings(null, null, null, null, null, Path.of("/t"), true);
        assertThat(client("cluster.name: x"))
                .isEqualTo(ClientSettings.of("y", List.of(Member.parse("a:7800")))
                        .with(tls)
                        .with(new Secret("0123456789-0123456789")));
        options.put(
                "token.file",
                Files.writeString(directory.resolve("token"), "9876543210-9876543210\n")
                        .toString());
        assertThat(client().token()).isEqualTo(new Secret("9876543210-9876543210"));
        assertThat(SecuritySettings.of(tls).tls()).isEqualTo(client().tls());
    }
}
