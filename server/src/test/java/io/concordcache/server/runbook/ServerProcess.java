package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.server.runbook.AdminPort.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** One {@code concord server}, which can be stopped and started again. Entries are in the cache {@value #CACHE}. */
final class ServerProcess {
    static final String CACHE = "orders";

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final String name;
    private final Path home;
    private final AdminPort http = new AdminPort(FreePorts.address());
    private String address = FreePorts.address();
    private List<String> options = List.of();
    private @Nullable Process process;
    private String jvmOptions = "";
    private int starts;

    /** @param home for its data directory and its logs */
    ServerProcess(String name, Path home) {
        this.name = name;
        this.home = home;
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread();
    }

    String name() {
        return name;
    }

    String address() {
        return address;
    }

    /** As in a list of members. */
    String member() {
        return name + "=" + address;
    }

    Path directory() {
        return home.resolve("data");
    }

    AdminPort http() {
        return http;
    }

    // The process

    /** Sets the options for the following starts. */
    void configure(List<String> options) {
        this.options = options;
    }

    /** Changes an option's value for the following starts. */
    void replaceOption(String before, String after) {
        options = options.stream()
                .map(option -> option.equals(before) ? after : option)
                .toList();
    }

    void addOptions(String... more) {
        options = Stream.concat(options.stream(), Stream.of(more)).toList();
    }

    void moveToNewAddress() {
        moveTo(FreePorts.address());
    }

    void moveTo(String next) {
        String old = address;
        address = next;
        options = options.stream().map(option -> option.replace(old, address)).toList();
    }

    /** Sets further JVM options for the following starts. */
    void setJvmOptions(String more) {
        jvmOptions = more;
    }

    /** Does not wait. */
    ServerProcess start() {
        assertThat(isAlive()).as("%s is running", name).isFalse();
        List<String> arguments = new ArrayList<>(List.of("server", "--admin", http.address()));
        arguments.addAll(options);
        starts++;
        try {
            Files.createDirectories(home);
            ProcessBuilder builder = Launcher.builder(arguments);
            builder.environment().merge("CONCORD_JAVA_OPTS", " " + jvmOptions, String::concat);
            process = builder.redirectOutput(logFile(starts).toFile()).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    long pid() {
        return Objects.requireNonNull(process).pid();
    }

    /** Sends SIGTERM, and waits for the exit. */
    void stop() {
        Objects.requireNonNull(process).destroy();
        awaitExit();
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    void pause() {
        Commands.run("kill", "-STOP", String.valueOf(pid()));
    }

    void resume() {
        Commands.run("kill", "-CONT", String.valueOf(pid()));
    }

    private int awaitExit() {
        return Objects.requireNonNull(process)
                .onExit()
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join()
                .exitValue();
    }

    /** Starts it, checks that it exits with 1, and returns its log. */
    String failToStart() {
        assertThat(start().awaitExit()).as("%s", log()).isEqualTo(1);
        return log();
    }

    void awaitLive() {
        await().until(() -> http.get("/health/live").code() == 200);
    }

    void awaitReady() {
        await().failFast(name + " has exited", () -> !isAlive()).untilAsserted(() -> {
            Response ready = http.ready();
            assertThat(ready.code()).as("%s: %s", name, ready.body()).isEqualTo(200);
        });
    }

    /** Waits until readiness fails for a reason that matches the pattern. */
    void awaitNotReady(String reason) {
        await().untilAsserted(() -> {
            Response ready = http.ready();
            assertThat(ready.code()).as("%s: %s", name, ready.body()).isEqualTo(503);
            assertThat(ready.field("lastError")).containsPattern(reason);
        });
    }

    // Files

    private Path logFile(int start) {
        return home.resolve("start-" + start + ".log");
    }

    /** The output since the last start. */
    String log() {
        return log(starts);
    }

    private String log(int start) {
        try {
            return Files.readString(logFile(start));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void printLogs() {
        for (int start = 1; start <= starts; start++) {
            System.out.println("--- " + name + ", start " + start + "\n" + log(start));
        }
    }

    void deleteDirectory() throws IOException {
        Disks.delete(directory());
    }

    /** The files in its directory whose names match, sorted by path. */
    List<Path> files(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(directory())) {
            return all.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    // Commands and entries

    /** Runs a command against this server; {@code files} follow the words of the line. */
    Launcher.Result concord(String line, Path... files) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        Stream.of(files).forEach(file -> arguments.add(file.toString()));
        arguments.addAll(List.of("--servers", address));
        return Launcher.run(arguments);
    }

    void createCache() {
        await().untilAsserted(() -> assertThat(http.call("POST", "/v1/caches", "{\"name\":\"" + CACHE + "\"}")
                        .code())
                .isIn(201, 409));
    }

    Response put(String key, String value) {
        return http.call("PUT", "/v1/caches/" + CACHE + "/entries/" + key, '"' + value + '"');
    }

    /** A linearizable read. */
    Response get(String key) {
        return http.get("/v1/caches/" + CACHE + "/entries/" + key);
    }

    /** Repeats a write until it is acknowledged. */
    void write(String key, String value) {
        await().untilAsserted(() -> {
            Response put = put(key, value);
            assertThat(put.code()).as("%s: %s", name, put.body()).isBetween(200, 204);
        });
    }

    /** Repeats a linearizable read while the server is unavailable. The first real answer must have this value. */
    void assertReads(String key, String value) {
        Response read = await().until(() -> get(key), response -> response.code() != 0 && response.code() != 503);
        assertThat(read.field("value")).as("%s: %s", name, read.body()).isEqualTo(value);
    }

    @Override
    public String toString() {
        return name;
    }
}
