package io.concordcache.examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the packaged application as a member and as its client, and tests them over HTTP. */
class QuarkusIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final Deque<Process> PROCESSES = new ArrayDeque<>();

    private static Instance member;
    private static Instance client;

    private record Instance(Process process, int port) {
        CompletableFuture<String> send(String method, String path) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .timeout(WAIT)
                    .build();
            return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(answer -> {
                assertThat(answer.statusCode()).as(answer.body()).isIn(200, 204);
                return answer.body();
            });
        }

        String get(String path) {
            return send("GET", path).join();
        }

        void signal(String name) throws IOException {
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
            assertThat(kill.onExit().thenApply(Process::exitValue))
                    .succeedsWithin(WAIT)
                    .isEqualTo(0);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        String store = FreePorts.address();
        member = launch("member", "-Dconcord.members=" + store, "q/health/ready");
        client = launch("client", "-Dconcord.servers=" + store, "offers");
    }

    private static Instance launch(String name, String role, String probe) throws IOException {
        int port = FreePorts.port();
        Path log = Path.of("target", "quarkus-" + name + ".log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dquarkus.http.port=" + port,
                        "-Dquarkus.http.io-threads=1",
                        "-Dquarkus.vertx.event-loops-pool-size=1",
                        "-Dconcord.operation-timeout=2m",
                        role,
                        "-jar",
                        "target/quarkus-app/quarkus-run.jar")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        PROCESSES.push(process);
        Instance instance = new Instance(process, port);
        await().atMost(WAIT)
                .failFast("the application has ended; see " + log, () -> !process.isAlive())
                .ignoreExceptions()
                .until(() -> instance.get(probe) != null);
        return instance;
    }

    @AfterAll
    static void end() throws InterruptedException {
        for (Process process : PROCESSES) {
            process.destroy();
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void theSecondCallIsAHit() throws Exception {
        assertThat(member.get("quotes/tea")).isEqualTo("3");
        assertThat(member.get("quotes")).isEqualTo("asked 1, hits 0");
        assertThat(member.get("quotes/tea")).isEqualTo("3");
        assertThat(member.get("quotes")).isEqualTo("asked 1, hits 1");
        member.send("DELETE", "quotes/tea").join();
        assertThat(member.get("quotes/tea")).isEqualTo("3");
        assertThat(member.get("quotes")).isEqualTo("asked 2, hits 1");
    }

    @Test
    void healthShowsTheStore() throws Exception {
        assertThat(member.get("q/health/ready").replaceAll("\\s", ""))
                .contains("\"name\":\"concord\",\"status\":\"UP\"")
                .contains("\"lag\":0");
    }

    private static String offer(String computedFor, String sentTo) {
        return computedFor + " on the event loop, for " + sentTo + " on the event loop";
    }

    @Test
    void reactiveMethodsKeepTheirRequestAndEventLoop() {
        assertThat(member.get("offers/ann/tea")).isEqualTo(offer("ann", "ann"));
        assertThat(member.get("offers/bob/tea")).isEqualTo(offer("ann", "bob"));
        assertThat(member.send("PUT", "offers/cy/tea").join()).isEqualTo(offer("cy", "cy"));
        assertThat(member.get("offers/bob/tea/stage")).isEqualTo("sold out, for bob on the event loop");
        assertThat(member.send("DELETE", "offers/cy/tea").join()).isEqualTo(offer("cy", "cy"));
        assertThat(member.get("offers/bob/tea/stage")).isEqualTo(offer("bob", "bob"));
        assertThat(member.send("DELETE", "offers/cy").join()).isEqualTo(offer("cy", "cy"));
        assertThat(member.get("offers/ann/tea")).isEqualTo(offer("ann", "ann"));
    }

    /** The first round is also the client's first use of its cache manager. */
    @Test
    void aPausedServerDoesNotBlockTheEventLoop() throws IOException {
        for (int round = 1; round <= 2; round++) {
            List<CompletableFuture<String>> responses;
            member.signal("STOP");
            try {
                responses = List.of(
                        client.send("GET", "offers/ann/milk" + round),
                        client.send("GET", "offers/ann/rice" + round + "/stage"),
                        client.send("PUT", "offers/ann/salt"),
                        client.send("DELETE", "offers/ann/oil"));
                String visits = String.valueOf(round * responses.size());
                await().atMost(WAIT).until(() -> client.get("offers").equals(visits));
                assertThat(responses).noneMatch(CompletableFuture::isDone);
            } finally {
                member.signal("CONT");
            }
            assertThat(responses).map(CompletableFuture::join).containsOnly(offer("ann", "ann"));
            assertThat(member.get("offers/bob/milk" + round)).isEqualTo(offer("ann", "bob"));
        }
    }
}
