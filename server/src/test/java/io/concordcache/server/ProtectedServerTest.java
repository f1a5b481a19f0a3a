package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's recipe for a server with TLS and roles verbatim, and checks the documented responses and log lines.
 */
@Timeout(120)
@Tag("system")
class ProtectedServerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ADMIN = "docs/admin.md";
    private static final String SECURITY = "docs/security.md";
    private static final Pattern PORT = Pattern.compile("--admin \\S+:(\\d+)");
    private static final Pattern NEW_TOKEN = Pattern.compile("`(openssl rand [^`]+)`");

    @TempDir
    private static Path directory;

    private static String member;
    private static TlsSettings ops;
    private static Process server;

    @BeforeAll
    static void startServer() throws Exception {
        TestCa authority = new TestCa("authority");
        ops = authority.write(directory.resolve("ops"), authority.issue("ops"));
        TlsSettings own = authority.write(directory.resolve("a"), authority.issue("a", "a", "127.0.0.1"));
        Files.copy(Path.of(String.valueOf(own.certificate())), directory.resolve("a.pem"));
        Files.copy(Path.of(String.valueOf(own.key())), directory.resolve("a.key"));
        Files.copy(Path.of(String.valueOf(own.trust())), directory.resolve("authority.pem"));

        String hash = run(found(NEW_TOKEN, Files.readString(ManualTest.ROOT.resolve(SECURITY))))
                .split(" ")[0];
        Files.writeString(
                directory.resolve("access"),
                ManualTest.block(SECURITY, "text", "# WHO").replaceAll("\\b[0-9a-f]{64}\\b", hash));

        List<Integer> free = FreePorts.ports(2);
        member = "127.0.0.1:" + free.get(0);
        String admin = "127.0.0.1:" + free.get(1);
        String command = ManualTest.block(ADMIN, "text", "concord server --admin 0.0.0.0");
        // Host a is this server; every other host maps to a closed port.
        Files.write(
                directory.resolve(".curlrc"),
                List.of(
                        "silent",
                        "show-error",
                        "max-time = 60",
                        "noproxy = \"*\"",
                        "connect-to = \"a:" + found(PORT, command) + ":" + admin + "\"",
                        "connect-to = \"::127.0.0.1:1\""));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        server = bash(PORT.matcher(command.strip())
                                .replaceFirst("--admin " + admin)
                                .replace("/etc/concord/access", "access")
                                .replace(
                                        "concord server",
                                        "exec " + java + " -Xmx200m -cp '" + System.getProperty("java.class.path")
                                                + "' " + Main.class.getName() + " server")
                        + " --listen a=" + member)
                .redirectError(log().toFile())
                .start();
        assertThat(server.inputReader().readLine())
                .as(Files.readString(log()))
                .startsWith("serving cluster 'concord' as a=");
        assertThat(server.inputReader().readLine()).isEqualTo("administered at https://" + admin + "/");
    }

    @AfterAll
    static void stopServer() throws Exception {
        if (server != null) {
            server.destroy();
            try {
                assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } finally {
                server.destroyForcibly();
            }
        }
    }

    private static Path log() {
        return directory.resolve("log");
    }

    private static String found(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as("%s in: %s", pattern, text).isTrue();
        return matcher.group(1);
    }

    private static ProcessBuilder bash(String script) {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(directory.toFile());
        builder.environment().put("CURL_HOME", directory.toString());
        // The tests have the OpenTelemetry SDK on their class path, but the server must not.
        builder.environment().put("OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED", "false");
        return builder;
    }

    private static String run(String script) throws Exception {
        Process process = bash(script).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s says: %s", script, said).isZero();
        return said;
    }

    /** Runs the manual's status request, optionally for another path. */
    private static String curl(String options, String path) throws Exception {
        String command = ManualTest.block(ADMIN, "sh", "curl -H \"Authorization: ");
        return run("token=$(cat token)\n"
                + command.replace("curl ", "curl " + options).replace("/v1/status", path));
    }

    /** Runs a command with the manual's administrator certificate. */
    private static void concord(String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of("--servers", member, "--tls"));
        words.addAll(List.of("--tls-certificate", String.valueOf(ops.certificate())));
        words.addAll(List.of("--tls-key", String.valueOf(ops.key())));
        words.addAll(List.of("--tls-trust", String.valueOf(ops.trust())));
        StringWriter said = new StringWriter();
        int code = Main.commandLine()
                .setOut(new PrintWriter(said, true))
                .setErr(new PrintWriter(said, true))
                .execute(words.toArray(new String[0]));
        assertThat(code).as("%s says: %s", line, said).isZero();
    }

    /** Returns a pattern for lines like this sample, with any numbers and any text in place of the ellipsis. */
    private static String like(String sample) {
        return "(?m)"
                + Pattern.quote(sample).replaceAll("\\d+", "\\\\E\\\\d+\\\\Q").replace("…", "\\E.+\\Q") + "$";
    }

    @Test
    void theHolderOfATokenSeesTheStatus() throws Exception {
        assertThat(curl("", "/v1/status")).contains("\"cluster\":\"concord\"", "\"leader\":\"a\"");
    }

    @Test
    void healthMatchesTheManual() throws Exception {
        String sample = ManualTest.block(ADMIN, "json", "{\"healthy\"").strip();
        // The manual's member follows b, but this one is the leader.
        String leads = sample.replace("\"role\":\"follower\",\"leader\":\"b\"", "\"role\":\"leader\",\"leader\":\"a\"");
        assertThat(curl("", "/health/ready")).matches(like(leads));
    }

    @Test
    void theAuditIsWrittenAsTheManualShows() throws Exception {
        concord("cache create orders");
        assertThat(curl("-X DELETE ", "/v1/caches/orders")).contains("urn:concord:problem:forbidden");
        concord("cache destroy orders --yes");
        List<String> samples = Files.readString(ManualTest.ROOT.resolve(SECURITY))
                .lines()
                .filter(line -> line.startsWith("who="))
                .map(line -> line.replace("token anna", "token nightly-job")) // authenticates by token here
                .toList();
        assertThat(samples).hasSize(2);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(samples)
                        .allSatisfy(
                                sample -> assertThat(Files.readString(log())).containsPattern(like(sample))));
    }
}
