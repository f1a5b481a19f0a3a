package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster, TLS and access settings of members and clients. */
class NodeSettingsTest extends LoaderFixture {
    private static final String THREE = "members=m1=127.0.0.1:7801,m2=127.0.0.1:7802,m3=127.0.0.1:7803";

    @Test
    void aMemberKnowsTheOthersAndItself() {
        MemberSettings node =
                (MemberSettings) load("concord:local?" + THREE + "&member=m2&durability=disk&directory=/data")
                        .node();
        assertThat(Objects.requireNonNull(node.cluster()).self()).isEqualTo(Member.parse("m2=127.0.0.1:7802"));
        assertThat(node.cluster().members()).hasSize(3);
        assertThat(node.cluster().joining()).isFalse();
    }

    @Test
    void selectsTheOnlyLocalMemberAsSelf() {
        MemberSettings node = (MemberSettings)
                load("concord:local?members=192.0.2.1:7800,127.0.0.1:7800,192.0.2.3:7800&durability=disk&directory=/d")
                        .node();
        assertThat(Objects.requireNonNull(node.cluster()).self()).isEqualTo(Member.parse("127.0.0.1:7800"));
    }

    @Test
    void theServersSettingSelectsClientMode() {
        assertThat(load("concord://a:7800,b:7801?cluster.name=x&operation-timeout=2s")
                        .node())
                .isEqualTo(new ClientSettings(
                        "x",
                        List.of(Member.parse("a:7800"), Member.parse("b:7801")),
                        null,
                        null,
                        Duration.ofSeconds(2),
                        new SizeLimits(64 << 10, 16 << 20, 3 << 20)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "concord:local?" + THREE + " | more than one of the members has an address of this machine",
                "concord:local?" + THREE + "&member=m4 | name one of them",
                "concord:local?members=a:1,b:2&member=a:1&durability=disk&directory=/d | an odd number of members",
                "concord:local?members=a:1,b:2,a:1&member=b:2&durability=disk&directory=/d | twice",
                "concord:local?members=a,b:2 | which is not a valid member",
                "concord:local?member=a:1 | members is not",
                "concord:local?members=a:1&members.dns=x:1 | are mutually exclusive",
                "concord://a:7800?directory=/d | directory is for members",
                "concord://a:7800?members=a:7800 | members is for members",
                "concord://a:7800/x | names no servers",
                "concord:// | ",
                "concord://a | which is not a valid member",
            })
    @DisplayName("member lists with an even size, a duplicate or without this member")
    void rejectsContradictoryClusterSettings(String uri, String message) {
        assertThatThrownBy(() -> load(uri))
                .isInstanceOfAny(ConfigurationException.class, IllegalArgumentException.class)
                .hasMessageContaining(message == null ? "" : message);
    }

    @Test
    void aClusterNeedsNoDisk() {
        MemberSettings node =
                (MemberSettings) load("concord:local?" + THREE + "&member=m1").node();
        assertThat(node.durability()).isEqualTo(Durability.MEMORY);
        assertThat(node.logDurability()).isEqualTo(Durability.DISK);
        assertThat(MemberSettings.memory().logDurability()).isEqualTo(Durability.MEMORY);
    }

    @Test
    void tlsComesFromPemFiles() {
        MemberSettings node = (MemberSettings)
                load("concord:local?tls.enabled=true&tls.certificate=/c&tls.key=/k&tls.trust=/t&plaintext=allowed")
                        .node();
        assertThat(node.security())
                .isEqualTo(new SecuritySettings(
                        TestCa.pemSettings(Path.of("/c"), Path.of("/k"), Path.of("/t")),
                        true,
                        null,
                        SecuritySettings.Limits.DEFAULT));
        ClientSettings client = (ClientSettings)
                load("concord://a:7800?tls.enabled=true&tls.trust=/t").node();
        assertThat(Objects.requireNonNull(client.tls()).hasCertificate()).isFalse();
    }

    @Test
    void aPasswordComesFromTheEnvironmentAndIsNeverShown() {
        environment.put("CONCORD_TLS_KEYSTORE_PASSWORD", "hush");
        ConcordSettings settings = load("concord:local?tls.enabled=true&tls.keystore=/s&tls.trust=/t");
        MemberSettings node = (MemberSettings) settings.node();
        assertThat(Objects.requireNonNull(node.security().tls()).keystorePassword())
                .isEqualTo(new Secret("hush"));
        assertThat(settings.describe() + settings + node).doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls.keystore-password=hush | could expose it",
                "tls.enabled=true&tls.keystore=/s&tls.trust=/t&tls.keystore-password=hush | CONCORD_TLS_KEYSTORE_PASSWORD",
                "tls.certificate=/c&tls.key=/k | tls.enabled is false",
                "tls.enabled=true&tls.certificate=/c&tls.key=/k | tls.trust is not set",
                "tls.enabled=true&tls.trust=/t | a member needs a certificate",
                "tls.enabled=true&tls.certificate=/c&tls.trust=/t | belong together",
                "tls.enabled=true&tls.certificate=/c&tls.key=/k&tls.keystore=/s&tls.trust=/t | keep one",
                "access.file=/a | clients cannot authenticate without TLS",
                "token.file=/a | is for clients",
            })
    void refusesTlsThatIsIncompleteAndPasswordsThatCouldBeSeen(String query, String message) {
        assertThatThrownBy(() -> load("concord:local?" + query))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .message()
                .doesNotContain("hush");
    }

    @Test
    void loadsAccessFileAndLimits() {
        MemberSettings node =
                (MemberSettings) load("concord:local?tls.enabled=true&tls.certificate=/c&tls.key=/k&tls.trust=/t"
                                + "&access.file=/a&limits.connections=20&limits.connections-per-address=10&limits.caches=30")
                        .node();
        assertThat(node.security().accessFile()).isEqualTo(Path.of("/a"));
        assertThat(node.security().limits()).isEqualTo(new SecuritySettings.Limits(20, 10, 30));
    }

    @Test
    void aTokenComesFromTheEnvironmentAndIsNeverShown() {
        environment.put("CONCORD_TOKEN_VALUE", "hush-hush-hush-hush");
        ConcordSettings settings = load("concord://a:7800?tls.enabled=true&tls.trust=/t");
        ClientSettings client = (ClientSettings) settings.node();
        assertThat(client.token()).isEqualTo(new Secret("hush-hush-hush-hush"));
        assertThat(settings.describe() + settings + client).doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls.enabled=true&tls.trust=/t&token.value=hush-hush-hush-hush | CONCORD_TOKEN_VALUE",
                "token.file=/no/such/file | sent in clear text",
                "tls.enabled=true&tls.trust=/t&token.file=/no/such/file | /no/such/file",
                "access.file=/a | access.file is for members",
                "limits.caches=5 | limits.caches is for members",
            })
    void refusesTokensThatCouldBeSeen(String query, String message) {
        assertThatThrownBy(() -> load("concord://a:7800?" + query))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .message()
                .doesNotContain("hush");
    }

    /** A server that was started with such a name must start again. */
    @Test
    void aClusterMayHaveANameOfSeveralWords() {
        assertThat(load("concord:local?cluster.name=orders%20(EU),%20t%C3%A9st").node())
                .hasFieldOrPropertyWithValue("clusterName", "orders (EU), t\u00e9st");
    }
}
