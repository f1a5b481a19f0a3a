package io.concordcache.jcache.undeploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** An application that brings Concord with it leaves no thread, thread-local or class loader in Tomcat. */
@Tag("slow")
class UndeployTest {

    @TempDir
    Path directory;

    private final ConcordCachingProvider servers = new ConcordCachingProvider();
    private List<String> addresses;
    private String settings = "operation-timeout=60s";

    /** Forms a cluster of three, and stops the member that the application will be. */
    private void startServers() {
        addresses = FreePorts.addresses(3);
        LocalCluster.together(addresses, address -> servers.getCacheManager(URI.create(member(address)), null))
                .get(2)
                .close();
    }

    @AfterEach
    void stopServers() {
        servers.close();
    }

    @Test
    void leavesNothingInAnyRole() throws Exception {
        redeploy(StoreRole.BASIC);
    }

    @Tag("long")
    @ParameterizedTest
    @BasicRoles
    void leavesNothingAfterTwentyRedeployments(StoreRole role) throws Exception {
        redeploy(Collections.nCopies(21, role));
    }

    @Tag("long")
    @Test
    void leavesNothingWithTls() throws Exception {
        TestCa authority = new TestCa("authority");
        TlsSettings tls = authority.write(directory.resolve("tls"), authority.issue("node", "127.0.0.1"));
        settings += "&tls.enabled=true&tls.certificate=" + tls.certificate() + "&tls.key=" + tls.key() + "&tls.trust="
                + tls.trust();
        redeploy(List.of(StoreRole.MEMBER, StoreRole.CLIENT));
    }

    private String member(String address) {
        return "concord:local?" + settings + "&members=" + String.join(",", addresses) + "&member=" + address;
    }

    private String uri(StoreRole role) {
        return switch (role) {
            case SINGLE_NODE -> "concord:local?operation-timeout=60s";
            case MEMBER -> member(addresses.get(2));
            case CLIENT -> "concord://" + String.join(",", addresses) + "?" + settings;
            default -> throw new IllegalArgumentException("unsupported role " + role);
        };
    }

    private void redeploy(List<StoreRole> roles) throws Exception {
        startServers();
        List<String> command = Jvm.command(

                // as in Tomcat's start script; its leak detection needs them
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
                "-XX:SoftRefLRUPolicyMSPerMB=0", // the JDK's serialization caches hold classes softly
                "-cp",
                Stream.concat(jars("tomcat"), Stream.of(locationOf(Redeployer.class)))
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)),
                Redeployer.class.getName(),
                application().toString());
        roles.forEach(role -> command.add(uri(role)));
        Path log = directory.resolve("tomcat.log");

        Process tomcat = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean passed = tomcat.waitFor(2L + roles.size(), TimeUnit.MINUTES) && tomcat.exitValue() == 0;
            assertThat(passed).withFailMessage("%s", Files.readString(log)).isTrue();
        } finally {
            tomcat.destroyForcibly();
        }
    }

    private Path application() throws IOException, URISyntaxException {
        Path root = directory.resolve("shop");
        Path classes = root.resolve("WEB-INF/classes");
        List<Path> libraries = Stream.concat(
                        jars("ratis|caffeine|snakeyaml|slf4j|cache-api"),
                        Stream.of(
                                locationOf(Marshaller.class),
                                locationOf(CacheStore.class),
                                locationOf(ClientStore.class),
                                locationOf(MemberStore.class),
                                locationOf(ConcordCachingProvider.class)))
                .toList();
        for (Path each : libraries) {
            copy(
                    each,
                    Files.isDirectory(each)
                            ? classes
                            : root.resolve("WEB-INF/lib").resolve(each.getFileName()));
        }
        String own = getClass().getPackageName().replace('.', '/');
        copy(locationOf(getClass()).resolve(own), classes.resolve(own));
        return root;
    }

    private static Stream<Path> jars(String names) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(path -> path.getFileName().toString().matches("(" + names + ")-.*\\.jar"));
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
