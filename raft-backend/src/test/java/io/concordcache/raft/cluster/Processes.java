package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.TestInfo;

/** Runs members and clients as processes, each in its own network namespace or all on loopback. Closing it kills them. */
final class Processes implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    /** Longer than a member's own startup timeout, whose error says what it waited for. */
    private static final long START_SECONDS = 180;

    private final Path parent;
    private final Path logs;
    private final Network network;
    private final List<Member> members;
    private final long timeoutMillis;
    private final Map<String, Child> nodes = new TreeMap<>();
    private final Map<String, Options> options = new TreeMap<>();
    private String heap = "256m";

    /** How one process is started. A change applies to its next start. */
    static final class Options {
        /** The system properties that {@link MemberMain} reads. */
        final Map<String, Object> properties = new TreeMap<>();

        final Map<String, String> environment = new TreeMap<>();
        String classPath = System.getProperty("java.class.path");
    }

    /**
     * @param logs a directory that is kept for diagnosis
     * @param network null for loopback
     */
    Processes(Path parent, Path logs, Network network, List<Member> members, long timeoutMillis) {
        this.parent = parent;
        this.logs = logs;
        this.network = network;
        this.members = members;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns an empty directory for the logs of a test. */
    static Path logDirectory(TestInfo test) throws IOException {
        Path logs =
                Path.of("target", "faults", test.getTestMethod().orElseThrow().getName());
        Disks.delete(logs);
        return Files.createDirectories(logs);
    }

    /** Sets {@code -Xmx} for the processes that start from now on. */
    void heap(String size) {
        heap = size;
    }

    Options options(String id) {
        return options.computeIfAbsent(id, unused -> new Options());
    }

    /** Writes a value, retrying until it is acknowledged. The key must have no concurrent writers. */
    void put(String by, String key, String value) {
        assertThat(retry(by, "put " + key + " " + value)).as("put %s", key).isEqualTo("HELD");
    }

    /** Returns the first value that a linearizable read yields. */
    String get(String by, String key) {
        return retry(by, "get " + key + " LINEARIZABLE");
    }

    /** Reads a key until the process serves this value under a lease, without a request. */
    void awaitHit(String by, String key, String value) {
        await("a hit on " + by)
                .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(node(by).ask("leased " + key)).isEqualTo("hit " + value));
    }

    /** Repeats an idempotent command while the store is unavailable, and returns the last response. */
    String retry(String by, String command) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (true) {
            String response = node(by).askWithBackoff(command);
            if (!Child.isRetryable(response) || System.nanoTime() - deadline >= 0) {
                return response;
            }
        }
    }

    /** Starts all members of the list and waits until they serve. */
    void startAll() {
        List<CompletableFuture<String>> ups = members.stream()
                .map(member ->
                        startAt(member.id(), "member", member.id(), members).first(START_SECONDS))
                .toList();
        for (CompletableFuture<String> up : ups) {
            String said = up.join();
            if (!said.equals("up")) {
                throw new IllegalStateException("a member did not start: " + said);
            }
        }
    }

    private Child startAt(String host, String role, String id, List<Member> list) {
        List<String> command = new ArrayList<>(network == null ? List.of() : network.in(host));
        Options own = options(id);
        command.addAll(Jvm.command("-Xmx" + heap, "-XX:+UseSerialGC"));
        own.properties.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.addAll(List.of(
                "-cp",
                own.classPath,
                MemberMain.class.getName(),
                role,
                id,
                list.stream().map(Member::toString).collect(Collectors.joining(",")),
                directory(id).toString(),
                String.valueOf(timeoutMillis)));
        Child node = Child.start(command, log(id), own.environment);
        nodes.put(id, node);
        return node;
    }

    String startAndWait(String role, String id, List<Member> list) {
        return startAndWaitAt(id, role, id, list);
    }

    /** Like {@link #startAndWait}, but on the given host. */
    String startAndWaitAt(String host, String role, String id, List<Member> list) {
        return startAt(host, role, id, list).first(START_SECONDS).join();
    }

    Path directory(String id) {
        return parent.resolve(id);
    }

    Child node(String id) {
        return nodes.get(id);
    }

    /** Waits until a running process reports a leader, and returns it. */
    String leader() {
        return await("a leader")
                .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .pollDelay(Duration.ZERO)
                .until(this::reportedLeader, Objects::nonNull);
    }

    /** Transfers leadership to this member, unless it has it. */
    void makeLeader(String id) {
        await(id + " as the leader")
                .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .pollDelay(Duration.ZERO)
                .until(() ->
                        leader().equals(id) || node(id).ask("transfer " + id).equals("ok"));
    }

    private String reportedLeader() {
        for (Child node : List.copyOf(nodes.values())) {
            String status = node.isAlive() ? node.ask("status") : "";
            if (status.startsWith("leader=") && !status.startsWith("leader=null")) {
                return status.substring("leader=".length(), status.indexOf(' '));
            }
        }
        return null;
    }

    List<String> others(String id) {
        return members.stream()
                .map(Member::id)
                .filter(other -> !other.equals(id))
                .toList();
    }

    private Path log(String id) {
        return logs.resolve(id + ".log");
    }

    String logOf(String id) throws IOException {
        return Files.readString(log(id));
    }

    @Override
    public void close() {
        Child.killAll(nodes.values());
    }
}
