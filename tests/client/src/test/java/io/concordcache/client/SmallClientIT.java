package io.concordcache.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs applications in JVMs that have only what a bundle brings, against three servers under TLS. Options come from the manual. */
@Timeout(600)
class SmallClientIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path EXAMPLE = ROOT.resolve("examples/client/src/main/java");
    private static final String MAIN = "com.example.orders.Orders";
    private static final Path MAIN_SOURCE = EXAMPLE.resolve(MAIN.replace('.', '/') + ".java");
    private static final String BACKEND = "io.concordcache:concord-raft-backend";
    private static final String[] RESULTS = {"created Order[item=tea, count=2]", "order 17 is Order[item=tea, count=2]"
    };

    @TempDir
    private static Path directory;

    private static LocalCluster servers;
    private static TlsSettings serverTls;
    private static TlsSettings clientTls;
    private static String example;

    @BeforeAll
    static void start() throws Exception {
        TestCa authority = new TestCa("authority");
        serverTls = authority.write(directory.resolve("server"), authority.issue("server", "127.0.0.1"));
        clientTls = authority.write(directory.resolve("client"), authority.issue("client"));
        servers = LocalCluster.start(
                LocalCluster.freeMembers("a", "b", "c"),
                settings -> settings.with(new SecuritySettings(
                        serverTls, false, null, settings.security().limits())));
        example = compile(EXAMPLE.resolve("module-info.java"));
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jcache-client", "hibernate-client", "spring-boot-client-starter"})
    void aBundleHasAtMostEightMegabytesAndNoRatis(String name) throws IOException {
        List<File> jars = entries(bundle(name)).map(File::new).toList();
        assertThat(jars)
                .extracting(File::getName)
                .noneMatch(jar -> jar.matches(".*(ratis|grpc|netty|protobuf|raft-backend).*"));
        String ofSpringBoot = "(spring|logback|log4j|jul-to|micrometer|jakarta.annotation|snakeyaml-\\d).*";
        assertThat(jars.stream()
                        .filter(jar -> !jar.getName().matches(ofSpringBoot))
                        .mapToLong(File::length)
                        .sum())
                .isBetween(1_000_000L, 8_000_000L);
    }

    /** Debuggers and the messages of null pointer exceptions need them. */
    @ParameterizedTest
    @ValueSource(strings = {"jcache-client", "hibernate-client", "spring-boot-client-starter"})
    void theJarsKeepTheirLocalVariableNames(String name) throws IOException {
        List<File> jars = entries(bundle(name))
                .map(File::new)
                .filter(jar -> jar.getName().startsWith("concord-"))
                .toList();
        List<String> checked = new ArrayList<>();
        for (File file : jars) {
            try (JarFile jar = new JarFile(file)) {
                JarEntry largest = jar.stream()
                        .filter(entry -> entry.getName().matches("io/.*\\.class"))
                        .max(Comparator.comparingLong(JarEntry::getSize))
                        .orElse(null);
                if (largest != null) {
                    assertThat(jar.getInputStream(largest))
                            .asString(StandardCharsets.ISO_8859_1)
                            .withFailMessage("%s has no local variable names", largest)
                            .contains("LocalVariableTable");
                    checked.add(file.getName());
                }
            }
        }
        assertThat(checked).anyMatch(jar -> jar.startsWith("concord-core"));
    }

    @Test
    void runsOnTheModulePath() throws Exception {
        assertThat(run(asModule(client(servers.members()), example), 0)).contains(RESULTS);
    }

    @Test
    @Tag("slow")
    void readsAConfigurationFileOnTheModulePath() throws Exception {
        Path file = Files.writeString(directory.resolve("concord.yaml"), "caches.orders.max-entries: several");
        Path source = Files.writeString(
                directory.resolve("Orders.java"),
                Files.readString(MAIN_SOURCE)
                        .replace(
                                "getCacheManager()",
                                "getCacheManager(java.net.URI.create(\"" + file.toUri() + "\"), null)"));
        assertThat(run(asModule(client(servers.members()), compile(EXAMPLE.resolve("module-info.java"), source)), 1))
                .contains("caches.orders.max-entries", "several");
    }

    @Test
    @Tag("long")
    void runsInALinkedRuntime() throws Exception {
        Path runtime = directory.resolve("runtime");
        tool("jlink", "--add-modules", fromManual("jlink --add-modules (\\S+)"), "--output", runtime.toString());
        List<String> command = asModule(client(servers.members()), example);
        command.set(0, runtime.resolve("bin/java").toString());
        assertThat(run(command, 0)).contains(RESULTS).doesNotContain("Exception", "Error");
    }

    @Test
    @Tag("long")
    void aMissingOpensIsNamed() throws Exception {
        Path closed = Files.writeString(
                directory.resolve("module-info.java"), "module com.example.orders { requires cache.api; }");
        assertThat(run(asModule(client(servers.members()), compile(closed)), 1))
                .contains("add 'opens com.example.orders;' to module com.example.orders");
    }

    @Test
    @Tag("long")
    void aPackageMayBeOpenToTheStoreModuleOnly() throws Exception {
        Path qualified = Files.writeString(
                directory.resolve("module-info.java"),
                "module com.example.orders { requires cache.api; opens com.example.orders to io.concordcache.raft; }");
        List<String> command = asModule(client(servers.members()), compile(qualified));
        command.set(
                command.indexOf("--add-modules") + 1,
                "ALL-DEFAULT,org.slf4j,com.github.benmanes.caffeine,org.snakeyaml.engine");
        assertThat(run(command, 0)).as("although nothing requires that module").contains(RESULTS);

        String descriptor = File.pathSeparator + ownClassPath("concord-module-descriptor.*");
        command.replaceAll(argument -> argument.replace(descriptor, ""));
        assertThat(run(command, 1)).contains("add io.concordcache:concord-module-descriptor");
    }

    @Test
    @Tag("system")
    void theRewrittenDescriptorJarIsReadableByAllUsers() throws IOException {
        assertThat(Files.getPosixFilePermissions(Path.of(ownClassPath("concord-module-descriptor.*"))))
                .contains(PosixFilePermission.OTHERS_READ);
    }

    @Test
    void requiringTheProviderGivesTheTypesOfTheCoreAndSerialization() throws IOException {
        ModuleFinder jars =
                ModuleFinder.of(entries(bundle("jcache-client")).map(Path::of).toArray(Path[]::new));
        assertThat(List.of("io.concordcache.jcache", "io.concordcache.core", "io.concordcache.serialization"))
                .as("a module that requires one automatic module reads all of them")
                .allMatch(name -> jars.find(name).orElseThrow().descriptor().isAutomatic());
    }

    @Test
    void theStoreModuleGivesItsReleasedTypesOnMavensModulePath() throws IOException {
        Path sources = ROOT.resolve("tests/release/modular/src/main/java");
        ModuleFinder jars =
                ModuleFinder.of(entries(bundle("jcache-client")).map(Path::of).toArray(Path[]::new));
        tool(
                "javac",
                "-p",
                requiredJars(jars, "io.concordcache.raft").collect(Collectors.joining(File.pathSeparator)),
                "-cp",
                bundle("jcache-client"),
                "-d",
                Files.createTempDirectory(directory, "classes").toString(),
                sources.resolve("module-info.java").toString(),
                sources.resolve("com/example/codec/RoundTrip.java").toString());
    }

    @Test
    void anEmbeddedNodeNamesTheMissingArtifact() throws Exception {
        assertThat(run(asModule(Jvm.command(), example), 1)).contains("embedded node", BACKEND);
    }

    @Test
    @Tag("slow")
    void aMemberRunsWithTheBackendOnTheClassPath() throws Exception {
        String members =
                "-Dconcord.members=" + LocalCluster.freeMembers("m").get(0).address();
        assertThat(run(asModule(Jvm.command("-cp", backend(), members, "-Dconcord.operation-timeout=60s"), example), 0))
                .contains(RESULTS);
    }

    @Test
    @Tag("slow")
    void servesHibernate() throws Exception {
        String libraries = ownClassPath(
                "(hibernate-|jakarta|jboss|byte-buddy|antlr|jaxb|txw2|istack|h2-|awaitility|hamcrest|test-classes).*");
        assertThat(run(
                        onClassPath(
                                client(servers.members()),
                                HibernateApplication.class.getName(),
                                bundle("hibernate-client"),
                                libraries),
                        0))
                .contains("cached Emma");
        assertThat(servers.store("a").caches())
                .anyMatch(cache -> cache.definition().name().contains("Book"));
    }

    @Test
    @Tag("slow")
    void servesSpringBoot() throws Exception {
        assertThat(run(
                        onClassPath(
                                client(servers.members()),
                                SpringBootApplication.class.getName(),
                                bundle("spring-boot-client-starter"),
                                ownClassPath("test-classes")),
                        0))
                .contains("prices 1 1");
        assertThat(servers.store("a").cache("prices")).isNotNull();
    }

    @Test
    @Tag("system")
    void serversStreamToAClientOfThePreviousRelease() throws Exception {
        assertThat(run(onClassPath(client(servers.members()), MAIN, example, previousRelease()), 0))
                .contains(RESULTS);
    }

    @Test
    @Tag("system")
    void runsWithAServerOfThePreviousRelease() throws Exception {
        List<String> command = onClassPath(secured(serverTls), "io.concordcache.server.Main", previousRelease());
        List<Member> older = LocalCluster.freeMembers("old");
        Path home = Files.createTempDirectory(directory, "old");
        command.addAll(List.of(
                "server",
                "--members",
                older.get(0).toString(),
                "--member",
                "old",
                "--directory",
                home.resolve("data").toString()));
        Path log = home.resolve("server.log");
        Process server = launch(command, log);
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !server.isAlive() || Files.readString(log).contains("serving"));
            assertThat(log).content().contains("serving");
            assertThat(run(asModule(client(older), example), 0)).contains(RESULTS);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static String previousRelease() throws Exception {
        List<String> output = run(List.of(ROOT.resolve("faults/previous").toString()), 0)
                .lines()
                .toList();
        return output.get(output.size() - 1) + "/lib/*";
    }

    private static String bundle(String name) throws IOException {
        return Files.readString(ROOT.resolve("release/bundles/" + name + "/target/class-path"));
    }

    /** Maven leaves every jar on the class path that no module descriptor requires. */
    private static Stream<String> requiredJars(ModuleFinder jars, String module) {
        return jars.find(module).stream()
                .flatMap(found -> Stream.concat(
                        Stream.of(Path.of(found.location().orElseThrow()).toString()),
                        found.descriptor().requires().stream()
                                .flatMap(required -> requiredJars(jars, required.name()))));
    }

    private static String backend() {
        return ownClassPath("(ratis-.*|concord-raft-backend.*\\d\\.jar)");
    }

    private static String ownClassPath(String fileNames) {
        return entries(System.getProperty("java.class.path"))
                .filter(entry -> new File(entry).getName().matches(fileNames))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> entries(String path) {
        return Stream.of(path.split(File.pathSeparator));
    }

    private static String fromManual(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(ROOT.resolve("docs/client.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static String compile(Path moduleInfo) throws IOException {
        return compile(moduleInfo, MAIN_SOURCE);
    }

    private static String compile(Path moduleInfo, Path source) throws IOException {
        String classes = Files.createTempDirectory(directory, "classes").toString();
        tool("javac", "-p", bundle("jcache-client"), "-d", classes, moduleInfo.toString(), source.toString());
        return classes;
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .as(name)
                .isZero();
    }

    private static List<String> secured(TlsSettings tls) {
        return Jvm.command(
                "-Dconcord.tls.enabled=true",
                "-Dconcord.tls.certificate=" + tls.certificate(),
                "-Dconcord.tls.key=" + tls.key(),
                "-Dconcord.tls.trust=" + tls.trust());
    }

    private static List<String> client(List<Member> of) {
        List<String> command = secured(clientTls);
        command.add("-Dconcord.servers=" + of.stream().map(Member::address).collect(Collectors.joining(",")));
        command.add("-Dconcord.operation-timeout=60s");
        return command;
    }

    private static List<String> asModule(List<String> java, String classes) throws IOException {
        java.addAll(List.of(
                "-p",
                classes + File.pathSeparator + bundle("jcache-client"),
                "--add-modules",
                fromManual("java .*--add-modules (\\S+)"),
                "-m",
                "com.example.orders/" + MAIN));
        return java;
    }

    private static List<String> onClassPath(List<String> java, String main, String... paths) {
        java.addAll(List.of("-cp", String.join(File.pathSeparator, paths), main));
        return java;
    }

    private static Process launch(List<String> command, Path log) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static String run(List<String> command, int expectedStatus) throws Exception {
        Path log = Files.createTempFile(directory, "output", ".log");
        Process process = launch(command, log);
        try {
            int status = process.waitFor();
            String output = Files.readString(log);
            assertThat(status).as("%s", output).isEqualTo(expectedStatus);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
