package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.format.ValueFormat;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsLoaderTest extends LoaderFixture {
    private static final CacheSettings.Near NEAR = new CacheSettings.Near(true, 1_000_000, Duration.ofSeconds(1));

    @Test
    void nothingConfiguredGivesTheDefaults() {
        ConcordSettings settings = load("concord:local");
        assertThat(settings).isEqualTo(SettingsLoader.defaults());
        assertThat(settings.node()).isEqualTo(MemberSettings.memory());
        assertThat(settings.cacheSettings("any"))
                .isEqualTo(new CacheSettings(
                        10_000,
                        64 << 20,
                        null,
                        null,
                        null,
                        ReadLevel.LINEARIZABLE,
                        NEAR,
                        Compression.OFF,
                        1024,
                        Duration.ZERO,
                        ValueFormat.JAVA));
        assertThat(settings.serializationAllow()).isEmpty();
        assertThat(settings.effective()).allMatch(each -> each.origin().equals(Origin.DEFAULT));
    }

    @Test
    void aMissingUriAndMissingPropertiesMeanTheDefaults() {
        assertThat(new SettingsLoader(environment, system).load(null, LOADER, null))
                .isEqualTo(SettingsLoader.defaults());
    }

    @Test
    void ignoresUnrelatedProperties() {
        properties.setProperty("javax.cache.test.1", "value1");
        properties.setProperty("my.app.region", "eu");
        properties.setProperty("server", "7"); // close to a setting, but too short to count as a typo
        properties.setProperty("ssl.keystore", "/other");
        properties.put("my.app.clock", Duration.ZERO);
        properties.put(7, "seven");
        assertThat(load("concord:local")).isEqualTo(SettingsLoader.defaults());
        assertThat(new SettingsLoader(environment, system).load(null, LOADER, System.getProperties()))
                .isEqualTo(SettingsLoader.defaults());
    }

    @Test
    void aCopyOfPropertiesHasTheirDefaults() {
        Properties defaults = new Properties();
        defaults.setProperty("cluster.name", "below");
        defaults.setProperty("durability", "disk");
        Properties above = new Properties(defaults);
        above.setProperty("durability", "memory");
        above.put("my.app.clock", Duration.ZERO);
        assertThat(SettingsLoader.copyOf(above))
                .containsOnly(
                        Map.entry("cluster.name", "below"),
                        Map.entry("durability", "memory"),
                        Map.entry("my.app.clock", Duration.ZERO));
        assertThat(SettingsLoader.copyOf(null)).isEmpty();
    }

    @Test
    void serverSettingsDoNotFailAnApplication() {
        environment.putAll(Map.of(
                "CONCORD_ADMIN", "127.0.0.1:7900",
                "CONCORD_ADMIN_CLIENT_CERTIFICATE", "required",
                "CONCORD_JAVA_OPTS", "-Xmx1g",
                "CONCORD_CONFIG", "/etc/concord.yaml"));
        assertThat(load("concord:local").node()).isEqualTo(MemberSettings.memory());
        assertThat(load("concord://a:7800").node())
                .isEqualTo(ClientSettings.of("concord", List.of(Member.parse("a:7800"))));
        environment.put("CONCORD_ADMIM", "127.0.0.1:7900");
        assertUnknown("concord:local", "did you mean 'CONCORD_ADMIN'?");
    }

    @Test
    void readsAFileInUtf16() throws IOException {
        String uri = file("");
        for (Charset encoding : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            String text = "# größer\r\ncluster.name: wide\r\n";
            Files.write(directory.resolve("concord.yaml"), ("\uFEFF" + text).getBytes(encoding));
            assertThat(load(uri).node().clusterName()).isEqualTo("wide");
            Files.write(directory.resolve("concord.yaml"), "\uFEFF".getBytes(encoding));
            assertThat(load(uri).node().clusterName()).as("an empty file").isEqualTo("concord");
            Files.write(directory.resolve("concord.yaml"), text.getBytes(encoding));
            assertThatThrownBy(() -> load(uri))
                    .as("without a byte order mark")
                    .hasMessageContaining("concord.yaml is not UTF-8; save the file as UTF-8");
        }
        Files.write(directory.resolve("concord.yaml"), "cluster.name: größer".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> load(uri))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("is not UTF-8");
    }

    @Test
    void wordsAreCaseInsensitive() {
        assertThat(load("concord:local?caches.a.max-entries=UNLIMITED&caches.a.max-bytes=Unlimited")
                        .cacheSettings("a"))
                .extracting(CacheSettings::maxEntries, CacheSettings::maxBytes)
                .containsExactly(CacheSettings.UNLIMITED, CacheSettings.UNLIMITED);
        MemberSettings node =
                (MemberSettings) load("concord:local?read-lease=OFF&listen=None&durability=disk&directory=NONE")
                        .node();
        assertThat(node.readLease()).isZero();
        assertThat(node.listen()).isNull();
        assertThat(node.directory()).isEqualTo(Path.of("NONE")); // a legal path
    }

    @Test
    void eachSourceOverridesTheOneBefore() throws IOException {
        String uri = file("operation-timeout: 1s");
        assertTimeout(uri, 1, Origin.Source.FILE);
        uri += "?operation-timeout=2s";
        assertTimeout(uri, 2, Origin.Source.URI);
        environment.put("CONCORD_OPERATION_TIMEOUT", "3s");
        assertTimeout(uri, 3, Origin.Source.ENVIRONMENT);
        system.put("concord.operation-timeout", "4s");
        assertTimeout(uri, 4, Origin.Source.SYSTEM_PROPERTY);
        properties.setProperty("operation-timeout", "6s");
        assertTimeout(uri, 6, Origin.Source.PROPERTIES);
    }

    private void assertTimeout(String uri, int seconds, Origin.Source source) {
        ConcordSettings settings = load(uri);
        assertThat(settings.node().operationTimeout()).isEqualTo(Duration.ofSeconds(seconds));
        assertThat(settings.origin("operation-timeout")).map(Origin::source).contains(source);
    }

    @Test
    void everySettingCanComeFromEverySource() {
        Map<String, String> values = new TreeMap<>(Map.of(
                "cluster.name", "c2",
                "durability", "fsync",
                "directory", "/data",
                "listen", "127.0.0.1:7400",
                "operation-timeout", "7s",
                "snapshot.entries", "8",
                "snapshot.bytes", "1MB",
                "snapshot.interval", "9s",
                "members.voters", "3",
                "members.away", "30s"));
        values.putAll(Map.of(
                "members", "a:7801,b:7802,c:7803",
                "members.dns", "none",
                "members.count", "5",
                "member", "b:7802",
                "join", "true",
                "servers", "none",
                "read-lease", "off",
                "link-compression", "lz4",
                "caches.default.read-level", "session",
                "caches.default.compression", "zstd"));
        values.putAll(Map.of(
                "caches.default.near-cache", "off",
                "caches.default.near-cache-max-entries", "13",
                "caches.default.near-cache-max-staleness", "14s"));
        values.putAll(Map.of(
                "limits.key", "1KB",
                "memory.max", "64MB",
                "limits.value", "2KB",
                "limits.log-entry", "128KB",
                "serialization.allow", "com.acme.*,com.acme.Order",
                "caches.default.max-entries", "11",
                "caches.default.max-bytes", "unlimited",
                "caches.default.time-to-live", "12s",
                "caches.default.statistics", "true",
                "caches.default.management", "false"));
        values.put("caches.default.compression-threshold", "4KB");
        values.putAll(Map.of("feature-level", "4", "caches.default.refresh-after", "15s"));
        values.put("serialization.filter", "strict");
        values.put("read-lease-keep-alive", "16s");
        values.put("caches.default.application", "shop");
        values.put("caches.default.declared", "true");
        values.put("caches.default.discoverable", "true");
        values.put("caches.default.partitioned", "true");
        values.put("serialization.single-node", "reject");
        values.put("serialization.max-depth", "200");
        values.putAll(Map.of("shard.name", "b", "shard.home", "h:7800"));
        values.put("caches.default.marshaller", "json");
        values.putAll(Map.of("members.file", "none", "lost-majority", "wait"));
        values.putAll(Map.of(
                "access.file", "/a",
                "token.file", "none", // for clients
                "token.value", "none",
                "start-without-servers", "false",
                "limits.connections", "30",
                "limits.connections-per-address", "20",
                "limits.caches", "10",
                "admin", "127.0.0.1:7900",
                "admin-client-certificate", "required"));
        values.putAll(Map.of(
                "plaintext", "allowed",
                "tls.enabled", "true",
                "tls.certificate", "/c",
                "tls.key", "/k",
                "tls.keystore", "none",
                "tls.keystore-password-file", "/p",
                "tls.keystore-password", "none", // no source accepts another value
                "tls.trust", "/t",
                "tls.client-certificate", "optional"));
        assertThat(values.keySet()).containsExactlyInAnyOrderElementsOf(SettingTable.keys("default"));

        values.forEach(properties::setProperty);
        ConcordSettings expected = load("concord:local");
        assertThat(expected.effective()).extracting(EffectiveSetting::shown).containsAll(values.values());
        properties.clear();
        values.forEach((key, value) -> properties.setProperty("concord." + key, value));
        assertSame(expected, load("concord:local"));
        properties.clear();
        values.forEach((key, value) -> system.put("concord." + key, value));
        assertSame(expected, load("concord:local"));
        system.clear();
        values.forEach((key, value) -> environment.put(Setting.variable(key), value));
        assertSame(expected, load("concord:local"));
        environment.clear();
        StringBuilder query = new StringBuilder("concord:local?");
        values.forEach(
                (key, value) -> query.append(key).append('=').append(value).append('&'));
        assertSame(expected, load(query.substring(0, query.length() - 1)));
    }

    @Test
    void theMemoryBudgetCanBeAShareOfTheHeap() {
        properties.setProperty("memory.max", "40 %");
        assertThat(((MemberSettings) load("concord:local").node()).limits().memory())
                .isEqualTo(MemoryLimit.ofPercent(40));
    }

    private static void assertSame(ConcordSettings expected, ConcordSettings actual) {
        assertThat(actual.node()).isEqualTo(expected.node());
        assertThat(actual.caches()).isEqualTo(expected.caches());
        assertThat(actual.serializationAllow()).isEqualTo(expected.serializationAllow());
        assertThat(actual.serializationFilter()).isEqualTo(expected.serializationFilter());
    }

    /** Runs code when it is deserialized. */
    private static final class Gadget implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            System.clearProperty("gadget");
        }
    }

    private record Plain(int number) implements Serializable {}

    @Test
    void onlyASingleNodeAcceptsEveryClass() {
        assertThat(load("concord:local").classFilter().allows(Gadget.class)).isTrue();
        for (String shared : List.of(
                "concord:local?listen=127.0.0.1:7400",
                "concord:local?members=127.0.0.1:7400&member=127.0.0.1:7400",
                "concord://127.0.0.1:7400")) {
            String more = shared + (shared.contains("?") ? "&" : "?");
            assertThat(load(shared).classFilter().allows(Gadget.class)).isFalse();
            assertThat(load(shared).classFilter().allows(Plain.class)).isTrue();
            assertThat(load(more + "serialization.filter=strict").classFilter().allows(Plain.class))
                    .isFalse();
            assertThat(load(more + "serialization.filter=strict")
                            .classFilter(Plain.class)
                            .allows(Plain.class))
                    .isTrue();
            assertThat(load(more + "serialization.filter=off").classFilter().allows(Gadget.class))
                    .isTrue();
            assertThat(load(more + "serialization.allow=**").classFilter().allows(Gadget.class))
                    .isTrue();
        }
        assertThat(load("concord:local?serialization.filter=strict")
                        .classFilter()
                        .allows(Plain.class))
                .isFalse();
    }

    @Test
    void theMoreSpecificLayerWinsRegardlessOfSource() throws IOException {
        environment.put("CONCORD_CACHES_DEFAULT_MAX_ENTRIES", "1");
        system.put("concord.caches.default.statistics", "true");
        ConcordSettings settings = load(file("""
                caches:
                  default: {time-to-live: 5m}
                  "*": {max-entries: 2}
                  "orders.*": {max-entries: 3, max-bytes: 1MB}
                  "*.archive": {max-entries: 4}
                  orders.eu: {max-entries: 5, time-to-live: none, statistics: false}
                """));
        assertThat(settings.caches())
                .extracting(CacheSettingsLayer::pattern)
                .containsExactly("orders.eu", "*.archive", "orders.*", "*", "default");
        assertThat(settings.cacheSettings("orders.eu"))
                .isEqualTo(new CacheSettings(
                        5,
                        1 << 20,
                        null,
                        false,
                        null,
                        ReadLevel.LINEARIZABLE,
                        NEAR,
                        Compression.OFF,
                        1024,
                        Duration.ZERO,
                        ValueFormat.JAVA));
        assertThat(settings.cacheSettings("orders.us"))
                .isEqualTo(new CacheSettings(
                        3,
                        1 << 20,
                        Duration.ofMinutes(5),
                        true,
                        null,
                        ReadLevel.LINEARIZABLE,
                        NEAR,
                        Compression.OFF,
                        1024,
                        Duration.ZERO,
                        ValueFormat.JAVA));
        assertThat(settings.cacheSettings("orders.archive").maxEntries()).isEqualTo(4);
        assertThat(settings.cacheSettings("users").maxEntries()).isEqualTo(2);
        assertThat(settings.cacheSettings("default").maxEntries()).isEqualTo(2);
    }

    @Test
    void theNearCacheIsSetByCacheToo() throws IOException {
        ConcordSettings settings = load(file("""
                caches:
                  default: {near-cache-max-entries: 500}
                  orders.eu: {near-cache: off}
                  carts: {near-cache: on, near-cache-max-staleness: 250ms}
                """));
        assertThat(settings.cacheSettings("orders.eu").near().entries()).isZero();
        assertThat(settings.cacheSettings("carts").near())
                .isEqualTo(new CacheSettings.Near(true, 500, Duration.ofMillis(250)));
    }

    @Test
    void patternsMatchLiterallyExceptForTheWildcard() {
        assertMatches("a*b*c", true, "abc", "aXbYc", "abbcbc");
        assertMatches("a*b*c", false, "ab", "abcd", "xabc", "");
        assertMatches("m(java.lang.String,*)", true, "m(java.lang.String,int)");
        assertMatches("a.c", false, "abc");
        assertMatches("a?[x]", false, "abx");
        assertMatches("*".repeat(50) + "b", false, "a".repeat(250));
    }

    private static void assertMatches(String pattern, boolean expected, String... names) {
        CacheSettingsLayer layer = new CacheSettingsLayer(
                pattern, null, null, null, null, null, null, null, null, null, null, null, null, null);
        assertThat(names).allMatch(name -> layer.matches(name) == expected);
    }

    @Test
    void describesEachValueWithItsOrigin() throws IOException {
        environment.put("CONCORD_LIMITS_KEY", "1024");
        system.put("concord.snapshot.interval", "PT60S");
        properties.setProperty("concord.snapshot.entries", "5");
        String uri = file("operation-timeout: 5000ms\ncaches:\n  users:\n    max-entries: unlimited\n");
        String path = Path.of(URI.create(uri.substring("concord:".length()))).toString();
        assertThat(load(uri + "?cluster.name=orders").describe().lines())
                .contains(
                        "cluster.name = orders  (URI)",
                        "durability = memory  (default)",
                        "directory = none  (default)",
                        "operation-timeout = 5s  (" + path + ":1)",
                        "limits.key = 1KB  (environment CONCORD_LIMITS_KEY)",
                        "snapshot.interval = 1m  (system property concord.snapshot.interval)",
                        "snapshot.entries = 5  (properties concord.snapshot.entries)",
                        "serialization.allow = (empty)  (default)",
                        "caches.default.max-entries = 10000  (default)",
                        "caches.default.statistics = not set  (default)",
                        "caches.users.max-entries = unlimited  (" + path + ":4)")
                .hasSize(68);
    }

    @Test
    void aLaterSourceCanUnsetAValue() throws IOException {
        String uri = file("durability: disk\ndirectory: /data\nlisten: localhost:7400\nserialization.allow: [a.B]");
        ConcordSettings settings = load(uri + "?durability=memory&directory=none&listen=none&serialization.allow=");
        MemberSettings node = (MemberSettings) settings.node();
        assertThat(node.directory()).isNull();
        assertThat(node.listen()).isNull();
        assertThat(settings.serializationAllow()).isEmpty();
    }

    @Test
    void readsTheClassPathByTheGivenLoader() throws IOException {
        Files.writeString(directory.resolve("concord.yaml"), "cluster.name: here\noperation-timeout: 1\n");
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, null)) {
            SettingsLoader settings = new SettingsLoader(environment, system);
            assertThatThrownBy(() -> settings.load(URI.create("concord:classpath:concord.yaml"), loader, null))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("(classpath:concord.yaml:2) has no unit");
            Files.writeString(directory.resolve("concord.yaml"), "cluster.name: here\n");
            assertThat(settings.load(URI.create("concord:classpath:/concord.yaml"), loader, null)
                            .node()
                            .clusterName())
                    .isEqualTo("here");
            assertThat(settings.load(null, loader, null)).isEqualTo(SettingsLoader.defaults());
            assertThatThrownBy(() -> settings.load(URI.create("concord:classpath:other.yaml"), loader, null))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("'other.yaml' is not on the class path");
        }
    }

    @Test
    void reportsFileErrors() throws IOException {
        assertThatThrownBy(() -> load("concord:" + directory.toUri()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("is a directory");
        assertThatThrownBy(() -> load("concord:file:conf/none.yaml"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'conf/none.yaml'")
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> load("concord:file:a%00b"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'a\\u0000b' is not a valid path");
        assertThat(load(file(""))).isEqualTo(SettingsLoader.defaults());
    }

    static Stream<Arguments> contradictions() {
        return Stream.of(
                arguments("durability=disk", "durability is disk, but directory is not set"),
                arguments("durability=fsync", "(durability: URI; directory: default)"),
                arguments("directory=/data", "choose durability disk or fsync to keep the entries there"),
                arguments("limits.key=40KB&limits.log-entry=64KB", "more than half of limits.log-entry"),
                arguments(
                        "limits.log-entry=4MB", "limits.log-entry = '4MB' (URI) is too large; allowed: 64KB to 4095KB"),
                arguments("limits.value=2GB", "is too large"),
                arguments("memory.max=91%25", "is too large; allowed: 4MB to 90% of the heap, or auto"),
                arguments("operation-timeout=99ms", "is too small; allowed: 100ms to 1d"),
                arguments("caches.default.max-entries=0", "is too small"),
                arguments("caches.a%0Ab.max-entries=1", "contains the character \\n at position 1"),
                arguments("cluster.name=a%0Ab", "is not a valid name"),
                arguments("durability=memroy", "allowed: memory, disk or fsync"),
                arguments("caches.default.statistics=maybe", "allowed: true or false"),
                arguments("directory=", "is empty"));
    }

    @ParameterizedTest
    @MethodSource("contradictions")
    void rejectsInvalidSettings(String query, String message) {
        assertThatThrownBy(() -> load("concord:local?" + query))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void validatesOverriddenValues() {
        system.put("concord.durability", "memory");
        assertThatThrownBy(() -> load("concord:local?durability=memroy"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("durability = 'memroy' (URI)");
    }

    @Test
    @DisplayName("a typo in a key, from each source")
    void namesTheNearestKeyInTheSpellingOfTheSource() throws IOException {
        assertUnknown(file("# one\n\noperation-timout: 5s"), "concord.yaml:3); did you mean 'operation-timeout'?");
        assertUnknown("concord:local?durabilty=disk", "unknown setting 'durabilty' (URI); did you mean 'durability'?");
        assertUnknown("concord:local?concord.durability=disk", "did you mean 'durability'?");
        assertUnknown("concord:local?caches.users.max-entrys=5", "did you mean 'caches.users.max-entries'?");
        assertUnknown("concord:local?caches.max-entries=5", "did you mean 'caches.default.max-entries'?");
        assertUnknown("concord:local?caches..max-entries=5", "did you mean 'caches.default.max-entries'?");
        assertUnknown("concord:local?banana=5", "the known settings are cluster.name, durability");

        environment.put("CONCORD_DURABILTY", "disk");
        assertUnknown("concord:local", "(environment CONCORD_DURABILTY); did you mean 'CONCORD_DURABILITY'?");
        environment.clear();
        environment.put("CONCORD_CACHES_USERS_MAX_ENTRIES", "5");
        assertUnknown("concord:local", "a variable cannot name a cache");
        environment.clear();

        system.put("concord.durabilty", "disk");
        assertUnknown("concord:local", "did you mean 'concord.durability'?");
        system.clear();

        properties.setProperty("durabilty", "disk");
        assertUnknown(
                "concord:local", "unknown setting 'durabilty' (properties durabilty); did you mean 'durability'?");
        properties.clear();
        properties.setProperty("concord.durabilty", "disk");
        assertUnknown("concord:local", "did you mean 'concord.durability'?");
    }

    @Test
    void ignoresUnrelatedVariablesAndProperties() {
        environment.putAll(Map.of(
                "PATH", "/bin",
                "CONCORDE", "1",
                "concord_durability", "x",
                "CONCORD_SERVICE_HOST", "10.0.0.1",
                "CONCORD_SERVICE_PORT", "7400",
                "CONCORD_SERVICE_PORT_RAFT", "7400",
                "CONCORD_PORT", "tcp://10.0.0.1:7400",
                "CONCORD_PORT_7400_TCP_ADDR", "10.0.0.1",
                "CONCORD_ADMIN_SERVICE_HOST", "10.0.0.2"));
        system.putAll(Map.of("java.version", "17", "concorde", "1"));
        assertThat(load("concord:local")).isEqualTo(SettingsLoader.defaults());
        environment.put("CONCORD_PORT", "7400");
        assertUnknown("concord:local", "CONCORD_PORT");
    }

    @Test
    void refusesTwoSpellingsOfOneProperty() {
        properties.setProperty("durability", "memory");
        properties.setProperty("concord.durability", "memory");
        assertThatThrownBy(() -> load("concord:local"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("properties concord.durability and as properties durability; keep one");
    }

    @Test
    void refusesPropertiesThatAreNotText() {
        properties.put("snapshot.entries", 5);
        assertThatThrownBy(() -> load("concord:local"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'snapshot.entries', whose value is not a String");
    }

    @Test
    void readsTheDefaultsOfPropertiesToo() {
        Properties defaults = new Properties();
        defaults.setProperty("cluster.name", "below");
        assertThat(new SettingsLoader(environment, system)
                        .load(null, LOADER, new Properties(defaults))
                        .node()
                        .clusterName())
                .isEqualTo("below");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "TRUE", "false"})
    void readsSwitches(String text) {
        assertThat(load("concord:local?caches.a.statistics=" + text)
                        .cacheSettings("a")
                        .statistics())
                .isEqualTo(Boolean.valueOf(text));
    }
}
