package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.server.runbook.Covers;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers and commands through the start script, as users do. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "signals the JVM that the shell script becomes")
@Timeout(400)
class ServerProcessIT {
    private static final String CONCORD =
            Path.of("target", "concord", "bin", "concord").toAbsolutePath().toString();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path temporary;

    private final Map<String, Process> servers = new TreeMap<>();

    private String launcher = CONCORD;
    private String searchPath = System.getenv("PATH");
    private String javaOptions = "-Xmx200m " + String.join(" ", Jvm.tuning());

    private Process start(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("CONCORD_JAVA_OPTS", javaOptions);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATH", searchPath);
        return builder.start();
    }

    private record CommandResult(int code, String out, String err) {}

    private CommandResult run(String line) throws Exception {
        Process process = start(List.of(line.split(" ")));
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new CommandResult(process.exitValue(), out, err);
    }

    private void startServer(String id, String members) throws IOException {
        servers.put(
                id,
                start(List.of(
                        "server",
                        "--members",
                        members,
                        "--member",
                        id,
                        "--directory",
                        temporary.resolve(id).toString())));
    }

    @AfterEach
    void stopServers() throws Exception {
        for (Process server : servers.values()) {
            server.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void threeServersServeCommandsAndSurviveLeaderLoss() throws Exception {
        List<Integer> ports = FreePorts.ports(3);
        String members =
                "a=127.0.0.1:" + ports.get(0) + ",b=127.0.0.1:" + ports.get(1) + ",c=127.0.0.1:" + ports.get(2);
        for (String id : List.of("a", "b", "c")) {
            startServer(id, members);
        }
        for (Process server : servers.values()) {
            assertThat(server.inputReader().readLine())
                    .matches("serving cluster 'concord' as .*: 3 members, leader [abc]");
        }
        assertThat(run("cache create t --servers " + members).code()).isZero();
        assertThat(run("put t k v1 --servers 127.0.0.1:" + ports.get(0)).code()).isZero();
        assertThat(run("get t k --servers 127.0.0.1:" + ports.get(2)).out()).contains("v1");

        String status = run("status --output json --servers " + members).out();
        String leader = status.lines()
                .filter(line -> line.contains("\"role\": \"leader\""))
                .map(line -> line.replaceAll(".*\"member\": \"(.)\".*", "$1"))
                .findFirst()
                .orElseThrow();
        servers.get(leader).toHandle().destroyForcibly();
        await().atMost(PATIENCE)
                .until(() -> run("put t k v2 --servers " + members).code() == 0);
        await().atMost(PATIENCE)
                .until(() -> run("status --servers " + members).out().contains("unreachable"));
        startServer(leader, members);
        assertThat(servers.get(leader).inputReader().readLine()).startsWith("serving");
        await().atMost(PATIENCE).until(() -> {
            CommandResult transfer = run("leader transfer " + leader + " --servers " + members);
            if (transfer.code() != 0) { // it has just started, and may lag
                assertThat(transfer.err()).startsWith("concord: ").hasLineCount(1);
            }
            return transfer.out().contains(leader);
        });

        Process ended = servers.get(leader);
        ended.toHandle().destroy(); // SIGTERM
        assertThat(ended.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(new String(ended.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .doesNotContain("\tat ");
        assertThat(run("get t k --servers " + members).out()).contains("v2");
    }

    @Test
    @DisplayName("invalid starts through the script")
    @Tag("slow")
    void startFailuresPrintOneLine() throws Exception {
        CommandResult even = run("server --members a:1,b:2 --member a:1");
        assertThat(even.code()).isEqualTo(1);
        assertThat(even.err())
                .startsWith("concord: a cluster starts with an odd number of members")
                .hasLineCount(1);
        CommandResult nobody = run("server --members a:1,b:2,c:3 --member d:1 --directory " + temporary.resolve("x"));
        assertThat(nobody.err())
                .contains(
                        "member is 'd:1', but the members are", "(members: option --members; member: option --member)")
                .hasLineCount(1);
        Path file = Files.writeString(temporary.resolve("file"), "x");
        CommandResult inTheWay = run("server --listen " + FreePorts.address() + " --directory " + file);
        assertThat(inTheWay.code()).isEqualTo(1);
        assertThat(inTheWay.err()).contains("a file of that name exists").hasLineCount(1);
    }

    /** Installs a copy under a path with spaces, and uses it through a symbolic link. */
    private Path installCopy() throws IOException {
        Path built = Path.of("target", "concord");
        Path home = Files.createDirectories(temporary.resolve("my programs/concord"));
        for (String folder : List.of("bin", "lib")) {
            try (Stream<Path> files = Files.walk(built.resolve(folder))) {
                for (Path file : files.toList()) {
                    Files.copy(file, home.resolve(built.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        launcher = Files.createSymbolicLink(temporary.resolve("concord"), home.resolve("bin/concord"))
                .toString();
        javaOptions += " -Xshare:auto"; // no background process writes a CDS archive into the temporary directory
        return home;
    }

    @Test
    void runsThroughASymbolicLinkFromAPathWithSpaces() throws Exception {
        Path home = installCopy();
        CommandResult version = run("--version");
        assertThat(version.code()).as(version.err()).isZero();
        assertThat(home.resolve("lib").resolve(version.out().strip().replace(" ", "-server-") + ".jar"))
                .as("the jar of the version that it reports")
                .exists();
    }

    /** Returns the installation. */
    private Path installOverThePreviousRelease() throws Exception {
        Process build = new ProcessBuilder("../faults/previous")
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader().lines().toList();
        assertThat(build.waitFor()).as("%s", output).isZero();
        Path home = installCopy();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(output.get(output.size() - 1), "lib"))) {
            for (Path jar : jars) {
                Files.copy(jar, home.resolve("lib").resolve(jar.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return home;
    }

    @Test
    @Tag("system")
    void aReleaseThatIsCopiedOverAnotherRunsAndNamesItself() throws Exception {
        installOverThePreviousRelease();
        String address = FreePorts.address();
        startServer("a", "a=" + address);
        Process server = servers.get("a");
        assertThat(server.inputReader().readLine()).startsWith("serving");

        assertThat(run("status --output json --servers " + address).out())
                .contains("\"release\": \"" + ConcordRelease.VERSION + "\"");
        assertThat(server.errorReader().readLine()).contains("ignoring other versions", "concord-server-");
        assertThat(server.errorReader()
                        .lines()
                        .filter(line -> line.contains("Concord started"))
                        .findFirst()
                        .orElseThrow())
                .endsWith("release " + ConcordRelease.VERSION + ", feature level " + FeatureLevel.LATEST);
    }

    @Test
    @Tag("system")
    void theClassPathOfTheWindowsScriptPrefersItsOwnRelease() throws Exception {
        Path home = installOverThePreviousRelease();
        String classPath = Files.readString(home.resolve("bin/concord.cmd"))
                .replaceAll("(?s).* -cp \"([^\"]+)\".*", "$1")
                .replace("%_lib%\\", home + "/lib/")
                .replace(";", File.pathSeparator);
        assertThat(classPath).startsWith(home + "/lib/concord-server-" + ConcordRelease.VERSION + ".jar");

        Process process = new ProcessBuilder(
                        Jvm.command("-verbose:class", "-cp", classPath, Main.class.getName(), "--version"))
                .redirectErrorStream(true)
                .start();

        assertThat(process.inputReader().lines().filter(line -> line.contains("/lib/concord-")))
                .anyMatch(line -> line.contains("concord-core-"))
                .allMatch(line -> line.endsWith(ConcordRelease.VERSION + ".jar"));
        assertThat(process.waitFor()).isZero();
    }

    @Test
    @Tag("slow")
    void anotherRatisVersionStopsAMemberButNoClient() throws Exception {
        String address = FreePorts.address();
        startServer("a", "a=" + address);
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(installCopy().resolve("lib"), "ratis-common-*.jar");
                FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
            Files.writeString(
                    jar.getPath("META-INF/maven/org.apache.ratis/ratis-common/pom.properties"), "version=3.1.3");
        }
        assertThat(servers.get("a").inputReader().readLine()).startsWith("serving");

        startServer("b", "b=" + FreePorts.address());
        Process member = servers.get("b");
        assertThat(member.inputReader().readLine()).isNull();
        assertThat(member.errorReader().readLine()).contains("needs Apache Ratis", "ratis-common 3.1.3", "concord-bom");
        assertThat(member.waitFor()).isEqualTo(1);
        assertThat(temporary.resolve("b")).doesNotExist();

        CommandResult client = run("status --servers " + address);
        assertThat(client.code()).isZero();
        assertThat(client.err()).as("a client does not use Ratis").doesNotContain("Ratis");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    @Covers("Startup time")
    void serversStartFromACdsArchive() throws Exception {
        Path folder = installCopy().resolve("cache");
        javaOptions = "-Xmx200m"; // other options turn the archive off
        // At the lowest priority, the build of the archive would starve while another module is tested.
        Path nice = Files.writeString(temporary.resolve("nice"), "#!/bin/sh\nshift 2\nexec \"$@\"\n");
        assertThat(nice.toFile().setExecutable(true)).isTrue();
        searchPath = temporary + ":" + searchPath;
        for (int i = 0; i < 2; i++) { // the second start builds it
            assertThat(run("--version").err()).isEmpty();
        }
        await().atMost(Duration.ofSeconds(150)).until(() -> hasArchive(folder));
        startServer("a", "a=" + FreePorts.address());
        Process server = servers.get("a");
        assertThat(server.inputReader().readLine()).startsWith("serving");
        assertThat(Files.readString(Path.of("/proc/" + server.pid() + "/maps"))).contains(folder.toString());
    }

    private static boolean hasArchive(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.toString().endsWith(".jsa"));
        }
    }
}
