package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications and commands with TLS and an access file, through a port that is mapped to a follower. They run in JVMs whose hosts
 * file lacks the name that the members advertise, as outside of a container network.
 */
@Timeout(120)
@Tag("long")
class TlsMappedPortIT {
    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final String ADVERTISED = "localhost";
    private static final String CERTIFIED = "gateway.test";
    private static final String UNCERTIFIED = "other.test";
    private static final String LARGE = "x".repeat(7 << 20);

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static TcpProxy port;
    private static long orders;

    private record Result(int exitCode, String output) {}

    /** Puts a small value, and one that takes several log entries. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
                Cache<Object, Object> cache =
                        provider.getCacheManager(URI.create(arguments[0]), null).getCache("orders");
                System.out.println("read " + cache.get("seed"));
                Map.of("small", "v", "large", "x".repeat(7 << 20)).forEach((size, value) -> {
                    try {
                        cache.put(arguments[1] + "-" + size, value);
                    } catch (CacheException e) {
                        System.out.println(size + " refused: " + e.getMessage());
                    }
                });
            }
        }
    }

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 " + CERTIFIED + " " + UNCERTIFIED + "\n");
        Files.write(
                directory.resolve("access"),
                List.of("certificate writer read,write orders", "certificate reader read orders"));
        List<Member> members = LocalCluster.freeMembers("m1", "m2", "m3").stream()
                .map(member -> new Member(member.id(), ADVERTISED, member.port()))
                .toList();
        cluster = LocalCluster.start(members, TlsMappedPortIT::secured);
        port = new TcpProxy(members.get(0));
        orders = leader().execute(new ControlCommand.CreateCache(CacheText.definition("orders", null, null, null)))
                .afterVersion();
        Mutation seed = new Mutation.Put(EntryText.value("v"), Expiry.BY_RULE);
        leader().execute(new Command.Write(orders, EntryText.value("seed"), Condition.ANY, seed));
    }

    @AfterAll
    static void stop() throws IOException {
        port.close();
        cluster.close();
    }

    @BeforeEach
    void mapThePortToAFollower() {
        String leader = cluster.leader();
        port.switchTo(cluster.members().stream()
                .filter(member -> !member.id().equals(leader))
                .findFirst()
                .orElseThrow());
    }

    private static MemberSettings secured(MemberSettings settings) {
        TlsSettings tls = certificate(settings.cluster().self().id(), ADVERTISED, CERTIFIED);
        return settings.with(SecuritySettings.of(tls).withAccess(directory.resolve("access")));
    }

    private static synchronized TlsSettings certificate(String name, String... hosts) {
        try {
            return AUTHORITY.write(directory.resolve(name), AUTHORITY.issue(name, hosts));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MemberStore leader() {
        return cluster.store(cluster.leader());
    }

    private static Object stored(String key) {
        Entry entry = leader().get(orders, EntryText.value(key), ReadLevel.LINEARIZABLE);
        return entry == null ? null : EntryText.read(entry.value());
    }

    private static Result java(String caller, Class<?> main, String arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        words.addAll(List.of(arguments.split(" ")));
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
        TlsSettings tls = certificate(caller);
        builder.environment()
                .putAll(Map.of(
                        "CONCORD_TLS_ENABLED", "true",
                        "CONCORD_TLS_CERTIFICATE", String.valueOf(tls.certificate()),
                        "CONCORD_TLS_KEY", String.valueOf(tls.key()),
                        "CONCORD_TLS_TRUST", String.valueOf(tls.trust()),
                        "OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED", "false"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    private static Result concord(String caller, String host, String line) throws Exception {
        return java(caller, Main.class, line + " --timeout 20s --servers " + address(host));
    }

    private static Result application(String caller, String host) throws Exception {
        return java(caller, Application.class, "concord://" + address(host) + "?operation-timeout=20s " + caller);
    }

    private static String address(String host) {
        return host + ":" + port.address().port();
    }

    @Test
    void commandsHaveTheRolesOfTheirCaller() throws Exception {
        Result status = concord("reader", CERTIFIED, "status");
        assertThat(status.exitCode()).as(status.output()).isZero();
        assertThat(status.output()).contains("m1", "m2", "m3");

        Result written = concord("writer", CERTIFIED, "put orders command allowed");
        assertThat(written.exitCode()).as(written.output()).isZero();

        Result refused = concord("reader", CERTIFIED, "put orders command forbidden");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains("reader", "'write'", "'orders'").hasLineCount(1);
        assertThat(stored("command")).isEqualTo("allowed");
    }

    @Test
    void applicationsHaveTheirOwnRoles() throws Exception {
        Result writer = application("writer", CERTIFIED);
        assertThat(writer.output()).contains("read v").doesNotContain("refused");
        assertThat(stored("writer-small")).isEqualTo("v");
        assertThat(LARGE.equals(stored("writer-large"))).isTrue();

        assertThat(application("reader", CERTIFIED).output())
                .contains("read v")
                .containsPattern("small refused: .*reader.*'write'")
                .containsPattern("large refused: .*reader.*'write'");
        assertThat(stored("reader-small")).isNull();
        assertThat(stored("reader-large")).isNull();
    }

    @Test
    void aCertificateThatLacksTheMappedAddressIsReported() throws Exception {
        for (Result result : List.of(concord("writer", UNCERTIFIED, "status"), application("writer", UNCERTIFIED))) {
            assertThat(result.exitCode()).isOne();
            assertThat(result.output())
                    .contains("TLS with " + address(UNCERTIFIED) + " failed", "name matching " + UNCERTIFIED);
        }
    }
}
