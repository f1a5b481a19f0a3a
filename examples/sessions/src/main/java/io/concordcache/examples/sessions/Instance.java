package io.concordcache.examples.sessions;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One process of the application. */
final class Instance {
    private final List<String> command;
    private Process process;
    private volatile int port;

    /**
     * Launches the process without waiting. On its first start, it serves only once the other instances have started.
     */
    Instance(String members, String member, Path directory) throws IOException {
        command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms512m",
                "-Xmx512m",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                "--concord.members=" + members,
                "--concord.member=" + member,
                "--concord.durability=disk",
                "--concord.directory=" + directory);
        process = start();
    }

    private Process start() throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Waits until the instance serves requests. */
    void await() {
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        try {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.startsWith("serving ")) {
                    port = Integer.parseInt(line.substring("serving ".length()));
                    return;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new IllegalStateException("an instance exited during startup");
    }

    /** Returns the HTTP port that the instance last reported. */
    int port() {
        return port;
    }

    /** Sends a GET request with basic authentication and returns the response body. */
    String ask(String path) throws IOException, InterruptedException {
        String user = Base64.getEncoder().encodeToString("ann:secret".getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Authorization", "Basic " + user)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Shuts the instance down gracefully and starts it again, as a rolling deployment does. */
    void restart() throws IOException, InterruptedException {
        process.destroy();
        process.waitFor();
        process = start();
        await();
    }

    void kill() throws InterruptedException {
        process.toHandle().destroyForcibly();
        process.waitFor(10, TimeUnit.SECONDS);
    }
}
