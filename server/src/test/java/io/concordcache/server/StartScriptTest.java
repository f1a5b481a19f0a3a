package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how {@code bin/concord} finds its jars and builds its CDS archive, with a fake JVM that records its arguments.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs a POSIX shell script")
@Timeout(60)
class StartScriptTest {
    private static final Path SCRIPT = Path.of("src", "main", "dist", "bin", "concord");
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";
    private static final String JAVA = """
            #!/bin/sh
            jdk=$(dirname "$0")/..
            archive=
            for word in "$@"; do
              case $word in -XX:SharedArchiveFile=*) archive=${word#*=} ;; esac
            done
            case " $* " in
              *" -Xshare:dump "*)
                echo dump >>"$jdk/calls"
                while [ -f "$jdk/blocked" ]; do sleep 1; done
                [ -f "$jdk/fails" ] || echo classes >"$archive" ;;
              *" -Xshare:on "*)
                echo check >>"$jdk/calls"
                [ -f "$archive" ] ;;
              *) echo "$@" "arenas=$MALLOC_ARENA_MAX threshold=$MALLOC_MMAP_THRESHOLD_" ;;
            esac
            """;

    @TempDir
    Path temporary;

    private Path home = Path.of("");
    private Path launcher = Path.of("");
    private Path jdk = Path.of("");
    private Path own = Path.of("");

    @BeforeEach
    void install() throws IOException {
        allow(temporary, "rwxr-xr-x");
        home = Files.createDirectories(temporary.resolve("a place/concord")).toRealPath();
        Files.createDirectory(home.resolve("bin"));
        launcher = allow(Files.copy(SCRIPT, home.resolve("bin/concord")), "rwxr-xr-x");
        Files.createDirectory(home.resolve("lib"));
        Files.writeString(home.resolve("lib/a.jar"), "a");
        Files.writeString(home.resolve("lib/b.jar"), "b");
        Files.writeString(home.resolve("lib/classes.list"), "java/lang/Object");
        jdk = Files.createDirectories(temporary.resolve("a jdk"));
        Files.createDirectories(jdk.resolve("lib/server"));
        Files.createDirectory(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("lib/modules"), "17");
        Files.writeString(jdk.resolve("lib/server/libjvm.so"), "17");
        Files.writeString(jdk.resolve("calls"), "");
        allow(jdk.resolve("calls"), "rw-rw-rw-");
        allow(Files.writeString(jdk.resolve("bin/java"), JAVA), "rwxr-xr-x");
        own = allow(Files.createDirectory(temporary.resolve("own")), "rwxrwxrwx");
    }

    /** The script builds its archive in a detached subshell, which must not write while the folder is deleted. */
    @AfterEach
    void awaitBackgroundJobs() {
        String folder = String.valueOf(temporary.getFileName());
        await().pollDelay(Duration.ZERO)
                .until(() -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(folder)));
    }

    private static Path allow(Path path, String permissions) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private Process start(String options, List<String> before) throws IOException {
        return start(options, before, "status");
    }

    private Process start(String options, List<String> before, String name) throws IOException {
        List<String> command = new ArrayList<>(before);
        command.addAll(List.of(launcher.toString(), name));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME", jdk.toString(), "CONCORD_JAVA_OPTS", options, "XDG_CACHE_HOME", own.toString()));
        return builder.start();
    }

    /** Returns the arguments of the command's JVM, and checks that there is no other output. */
    private static String said(Process process) throws IOException, InterruptedException {
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(said).contains(" io.concordcache.server.Main ").hasLineCount(1);
        return said;
    }

    private String run() throws IOException, InterruptedException {
        return said(start("-Xmx200m", List.of()));
    }

    /** The first start only leaves a marker file in the installation. */
    private void runFirst() throws IOException, InterruptedException {
        int before = wanted();
        assertThat(run()).doesNotContain(ARCHIVE);
        await().until(() -> wanted() > before);
    }

    @Test
    void theOutputEndsWhileTheArchiveIsStillBeingBuilt() throws Exception {
        runFirst();
        Path blocked = Files.createFile(jdk.resolve("blocked"));
        try {
            assertTimeoutPreemptively(Duration.ofSeconds(20), () -> run());
        } finally {
            Files.delete(blocked);
        }
        await().until(() -> files(home.resolve("cache"), ".wanted").isEmpty());
    }

    private int wanted() throws IOException {
        return files(home.resolve("cache"), ".wanted").size();
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(jdk.resolve("calls"));
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    private static List<Path> archives(Path folder) throws IOException {
        return files(folder, ".jsa");
    }

    private static void awaitArchives(Path folder, int count) {
        await().until(() -> archives(folder).size() == count);
    }

    private void assertFindsItsJars(Path calledAs) throws Exception {
        launcher = calledAs;
        assertThat(said(start("-Xshare:auto", List.of())))
                .contains("-cp " + home + "/lib/a.jar:" + home + "/lib/b.jar ");
    }

    @Test
    void followsSymbolicLinks() throws Exception {
        Path links = Files.createDirectories(temporary.resolve("usr/local bin"));
        assertFindsItsJars(Files.createSymbolicLink(links.resolve("absolute"), launcher));
        assertFindsItsJars(
                Files.createSymbolicLink(links.resolve("relative"), Path.of("../../a place/concord/bin/concord")));
        assertFindsItsJars(Files.createSymbolicLink(links.resolve("chain"), Path.of("relative")));
        assertFindsItsJars(
                Files.createSymbolicLink(temporary.resolve("links"), links).resolve("chain"));
        assertFindsItsJars(Files.createSymbolicLink(links.resolve("bin"), home.resolve("bin"))
                .resolve("concord"));
    }

    /** Installs a release's jars beside others, and returns the file names on the class path. */
    private List<String> classPath(String listed, String present) throws Exception {
        Files.delete(home.resolve("lib/a.jar"));
        Files.delete(home.resolve("lib/b.jar"));
        Files.writeString(home.resolve("lib/jars.list"), listed);
        for (String jar : present.split(" ", -1)) {
            Files.createFile(home.resolve("lib").resolve(jar));
        }
        String said = said(start("-Xshare:auto", List.of())).replace(home + "/lib/", "");
        return List.of(said.replaceAll("(?s).*-cp (\\S+) .*", "$1").split(":", -1));
    }

    @Test
    void olderAndNewerVersionsOfItsJarsAreIgnored() throws Exception {
        String own = "concord-core-0.6.0.jar slf4j-jdk14-2.1.jar";
        assertThat(classPath(own, own + " concord-core-0.5.0.jar concord-core-0.10.0.jar slf4j-jdk14-2.0-rc1.jar"))
                .containsExactly("concord-core-0.6.0.jar", "slf4j-jdk14-2.1.jar");
    }

    @Test
    void addedJarsFollowItsOwn() throws Exception {
        assertThat(classPath("gson-2.jar", "exporter.jar gson-2.jar gson-extras-1.jar"))
                .containsExactly("gson-2.jar", "exporter.jar", "gson-extras-1.jar");
    }

    @Test
    void aReplacedJarIsLoaded() throws Exception {
        assertThat(classPath("gson-2.jar", "gson-3.jar")).containsExactly("gson-3.jar");
    }

    @Test
    void anAddedOpenTelemetrySdkGetsTheApiOfItsVersion() throws Exception {
        String own = "opentelemetry-api-1.3.jar";
        assertThat(classPath(
                        own, own + " opentelemetry-api-1.1.jar opentelemetry-api-1.2.jar opentelemetry-sdk-1.2.jar"))
                .containsExactly("opentelemetry-api-1.2.jar", "opentelemetry-sdk-1.2.jar", own);
    }

    @Test
    void aCopyOutsideTheInstallationExplainsTheFailure() throws Exception {
        launcher = allow(Files.copy(SCRIPT, own.resolve("concord")), "rwxr-xr-x");
        Process process = start("-Xshare:auto", List.of());
        assertThat(process.inputReader().readLine()).contains("no jars in", "link to bin/concord");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    void anOlderJavaIsRefusedWithTheRemedy() throws Exception {
        Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"21.0.7\"\n");
        Process process = start("-Xshare:auto", List.of());
        assertThat(process.inputReader().readLine()).contains("too old", "install JDK 25");
        assertThat(process.waitFor()).isEqualTo(1);

        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        assertThat(said(start("-Xshare:auto", List.of()))).contains("--enable-native-access=ALL-UNNAMED");
    }

    @Test
    void theSecondStartBuildsTheArchiveForLaterStarts() throws Exception {
        runFirst();
        assertThat(calls()).isEmpty();
        assertThat(run()).doesNotContain(ARCHIVE);
        awaitArchives(home.resolve("cache"), 1);
        Path archive = archives(home.resolve("cache")).get(0);
        assertThat(run()).contains(ARCHIVE + archive, "-Xmx200m", home + "/lib/a.jar:" + home + "/lib/b.jar");
    }

    private void makeArchive(int count) throws Exception {
        runFirst();
        run();
        awaitArchives(home.resolve("cache"), count);
        await().until(() -> wanted() == 0); // the script removes the marker last
    }

    @Test
    void onlyItsOwnOldArchivesAreDeleted() throws Exception {
        makeArchive(1);
        Path cache = home.resolve("cache");
        Path own = archives(cache).get(0);
        Path other = Files.createFile(cache.resolve("shop.jsa"));
        Path below =
                Files.createFile(Files.createDirectory(cache.resolve("kept")).resolve(own.getFileName()));
        for (Path file : List.of(own, other, below)) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(40))));
        }
        Files.writeString(jdk.resolve("lib/modules"), "17.0.1");

        runFirst();
        run();

        await().until(() -> Files.notExists(own));
        assertThat(List.of(other, below)).allMatch(Files::exists);
    }

    @Test
    void eachJvmAndSetOfJarsHasItsOwnArchive() throws Exception {
        makeArchive(1);
        Files.writeString(jdk.resolve("lib/modules"), "17.0.1");
        makeArchive(2);
        Files.writeString(home.resolve("lib/b.jar"), "another");
        makeArchive(3);
        assertThat(run()).contains(ARCHIVE);
    }

    @Test
    void concurrentStartsBuildOneArchive() throws Exception {
        runFirst();
        List<Process> starts = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            starts.add(start("-Xmx200m", List.of()));
        }
        for (Process start : starts) {
            said(start);
        }
        awaitArchives(home.resolve("cache"), 1);
        assertThat(calls()).containsExactly("dump", "check");
    }

    @Test
    void aFailedBuildIsNotRetriedForADay() throws Exception {
        Files.writeString(jdk.resolve("fails"), "");
        runFirst();
        run();
        await().until(() -> calls().size() == 2);
        Files.delete(jdk.resolve("fails"));
        assertThat(run()).doesNotContain(ARCHIVE);
        assertThat(run()).doesNotContain(ARCHIVE);
        assertThat(calls()).containsExactly("dump", "check");
    }

    @Test
    void incompatibleJvmOptionsDisableTheArchive() throws Exception {
        makeArchive(1);
        assertThat(said(start("-Xms1g -Xmx16384m -Da=b", List.of()))).contains(ARCHIVE);
        for (String options : List.of("-Xshare:auto", "-XX:+UseZGC", "-Xmx40g", "-Xmx40960m", "-javaagent:a.jar")) {
            assertThat(said(start(options, List.of()))).doesNotContain(ARCHIVE).contains(options);
        }
        assertThat(calls()).hasSize(2);
    }

    @Test
    void aReadOnlyInstallationUsesTheUserCache() throws Exception {
        List<String> other = asSomebodyElse();
        said(start("", other));
        await().until(() -> files(own.resolve("concord"), ".wanted").size() == 1);
        said(start("", other));
        awaitArchives(own.resolve("concord"), 1);
        assertThat(said(start("", other))).contains(ARCHIVE + own.resolve("concord"));
        assertThat(home.resolve("cache")).doesNotExist();
    }

    @Test
    void startsWithoutAnyWritableDirectory() throws Exception {
        List<String> other = asSomebodyElse();
        allow(own, "r-xr-xr-x");
        for (int i = 0; i < 3; i++) {
            assertThat(said(start("", other))).doesNotContain(ARCHIVE);
        }
        assertThat(calls()).isEmpty();
    }

    @Test
    void onlyShortCommandsDisableTheOptimizingCompiler() throws Exception {
        String soon = "-XX:TieredStopAtLevel=1";
        assertThat(said(start("-XX:TieredStopAtLevel=4", List.of(), "status")))
                .containsSubsequence(soon, "-XX:TieredStopAtLevel=4"); // the last option wins
        assertThat(said(start("", List.of(), "server"))).doesNotContain(soon);
        assertThat(said(start("", List.of(), "import"))).doesNotContain(soon);
    }

    @Test
    void aServerLimitsGlibcArenasUnlessOverridden() throws Exception {
        assertThat(said(start("", exporting("MALLOC_ARENA_MAX= MALLOC_MMAP_THRESHOLD_="), "server")))
                .contains("arenas=2 threshold=131072");
        assertThat(said(start("", exporting("MALLOC_ARENA_MAX=8"), "server"))).contains("arenas=8 ");
    }

    private static List<String> exporting(String variables) {
        return List.of("sh", "-c", "export " + variables + "; exec \"$@\"", "sh");
    }

    @Test
    void aServerSetsAShortGcPauseTargetUnlessOverridden() throws Exception {
        assertThat(said(start("-XX:MaxGCPauseMillis=200", List.of(), "server")))
                .containsSubsequence("-XX:MaxGCPauseMillis=50", "-XX:G1NewSizePercent=1", "-XX:MaxGCPauseMillis=200");
        assertThat(run()).doesNotContain("-XX:MaxGCPauseMillis");
    }

    /** Makes the distribution read-only; root runs the script as another user. */
    private List<String> asSomebodyElse() throws IOException {
        allow(home, "r-xr-xr-x");
        if (!Files.isWritable(home)) {
            return List.of();
        }
        assumeThat(Path.of("/usr/bin/setpriv")).exists();
        return List.of("/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
    }
}
