package io.concordcache.faults;

import io.concordcache.raft.cluster.Network;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Temporarily replaces the network bridge to delay, reorder and duplicate packets. It is a user-space process because
 * not every kernel has {@code netem}.
 */
final class DelayingNetworkSwitch {
    private static final long PATIENCE_SECONDS = 60;

    /**
     * The behaviour of one direction of a link.
     *
     * @param least the minimum delay in milliseconds; each packet's delay is drawn between this and {@code most}
     * @param twicePercent the percentage of duplicated packets
     * @param inOrder whether packet order is preserved
     */
    record Link(int from, int to, int least, int most, double twicePercent, boolean inOrder) {
        private String word() {
            return String.join(
                    ",",
                    port(from),
                    port(to),
                    String.valueOf(least),
                    String.valueOf(most),
                    String.valueOf(twicePercent),
                    inOrder ? "kept" : "any");
        }
    }

    private final Network network;
    private final List<Integer> hosts;
    private final Process process;
    private final BufferedReader said;

    /**
     * Takes over from the bridge for these hosts, with its script in {@code directory}. Unlisted links have no delay.
     */
    DelayingNetworkSwitch(Network network, List<Integer> hosts, List<Link> links, long seed, Path directory)
            throws IOException {
        this.network = network;
        this.hosts = List.copyOf(hosts);
        Path program = FailingDisk.resource("links.py", directory);
        List<String> command = new ArrayList<>(network.inBridgeNamespace());
        command.addAll(List.of("python3", program.toString(), String.valueOf(seed)));
        command.add(hosts.stream().map(DelayingNetworkSwitch::port).collect(Collectors.joining(",")));
        links.forEach(link -> command.add(link.word()));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        said = process.inputReader(StandardCharsets.UTF_8);
        if (!"up".equals(line())) {
            throw new IllegalStateException("the switch did not start: " + String.join(" ", command));
        }
        hosts.forEach(host -> network.setBridged(host, false));
    }

    private static String port(int host) {
        return "m" + host;
    }

    private @Nullable String line() {
        return CompletableFuture.supplyAsync(() -> said.lines().findFirst().orElse(null))
                .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Restores the bridge, and returns packet statistics once the queues have drained. */
    String end() throws IOException {
        if (!process.isAlive()) {
            throw new IllegalStateException("the switch exited unexpectedly");
        }
        hosts.forEach(host -> network.setBridged(host, true));
        process.getOutputStream().close();
        String counts = line();
        process.onExit().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        if (counts == null || process.exitValue() != 0) {
            throw new IllegalStateException("the switch failed with " + process.exitValue());
        }
        return counts;
    }
}
