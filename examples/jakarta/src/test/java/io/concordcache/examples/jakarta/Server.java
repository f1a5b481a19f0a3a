package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** An application server process with the application deployed. */
final class Server implements AutoCloseable {
    /** With fewer than two threads, {@code supplyAsync} would not use the common pool, as it does on larger machines. */
    static final String JVM_OPTIONS =
            "-Xmx768m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.util.concurrent.ForkJoinPool.common.parallelism=4";

    private static final Duration START = Duration.ofMinutes(5);

    /** The messages of WildFly, Open Liberty and Payara, which keep running without the application. */
    private static final Pattern DEPLOYMENT_FAILURE =
            Pattern.compile("WFLYSRV0026|CWWKZ000[24]E|Exception while \\w+ the app");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process process;
    private final String address;
    private final int healthPort;
    private final Path log;

    /** Starts a server that listens on these loopback ports. */
    Server(int port, int healthPort, Path log, ProcessBuilder command) throws IOException {
        this.healthPort = healthPort;
        address = "http://127.0.0.1:" + port + "/example/";
        this.log = log;
        process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Waits until the application responds, without using a cache. */
    void awaitStart() {
        await("the application; see " + log)
                .atMost(START)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    assertThat(process.isAlive())
                            .as("the server runs; see %s", log)
                            .isTrue();
                    assertThat(DEPLOYMENT_FAILURE.matcher(log()).find())
                            .as("the deployment failed; see %s", log)
                            .isFalse();
                    return status("GET", "quotes", "") == 200;
                });
    }

    String log() throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1);
    }

    String get(String path) throws Exception {
        return successful(call("GET", path, ""));
    }

    void put(String path, String body) throws Exception {
        successful(call("PUT", path, body));
    }

    void delete(String path) throws Exception {
        successful(call("DELETE", path, ""));
    }

    int status(String method, String path, String body) throws IOException, InterruptedException {
        return call(method, path, body).statusCode();
    }

    /** Returns the MicroProfile Health readiness response. */
    String readiness() throws Exception {
        return successful(send(URI.create("http://127.0.0.1:" + healthPort + "/health/ready"), "GET", ""));
    }

    private static String successful(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
        return answer.body();
    }

    HttpResponse<String> call(String method, String path, String body) throws IOException, InterruptedException {
        return send(URI.create(address + path), method, body);
    }

    private HttpResponse<String> send(URI uri, String method, String body) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "text/plain")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .timeout(Duration.ofSeconds(60))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Stops the server, which may be the child of a launcher script. */
    @Override
    public void close() {
        List<ProcessHandle> all = process.descendants().toList();
        all.forEach(ProcessHandle::destroy);
        process.destroy();
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            for (ProcessHandle each : all) {
                try {
                    each.onExit().get(60, TimeUnit.SECONDS);
                } catch (TimeoutException | ExecutionException e) {
                    each.destroyForcibly();
                }
            }
        } catch (InterruptedException e) {
            all.forEach(ProcessHandle::destroyForcibly);
            Thread.currentThread().interrupt();
        }
    }
}
