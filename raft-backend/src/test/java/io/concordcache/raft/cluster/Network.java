package io.concordcache.raft.cluster;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An isolated network whose links can be cut: one namespace per host, joined by a bridge in another namespace. Needs
 * root and {@code ip}. Removes the leftovers of killed runs.
 */
public final class Network implements AutoCloseable {
    private static final String PREFIX = "concord-test-";
    private static final int PORT = 7800;
    private static final String NOBODY = "02:00:00:00:00:01";

    private final String name = PREFIX + ProcessHandle.current().pid() + "-";
    private final List<String> hosts = new ArrayList<>();

    /** Creates the network with hosts m1, m2, …. */
    public Network(int count) {
        removeLeftovers();
        namespace("bridge");
        ip("-n", name + "bridge", "link", "add", "br0", "type", "bridge");
        ip("-n", name + "bridge", "link", "set", "br0", "up");
        for (int i = 1; i <= count; i++) {
            String host = "m" + i;
            namespace(host);
            hosts.add(host);
            ip(
                    "-n",
                    name + host,
                    "link",
                    "add",
                    "eth0",
                    "type",
                    "veth",
                    "peer",
                    "name",
                    host,
                    "netns",
                    name + "bridge");
            ip("-n", name + "bridge", "link", "set", host, "master", "br0", "up");
            ip("-n", name + host, "addr", "add", address(i) + "/24", "dev", "eth0");
            ip("-n", name + host, "link", "set", "eth0", "up");
            ip("-n", name + host, "link", "set", "lo", "up");
        }
    }

    private void namespace(String host) {
        ip("netns", "add", name + host);
    }

    private static String address(int number) {
        return "10.77.0." + number;
    }

    public Member member(int number) {
        return new Member("m" + number, address(number), PORT);
    }

    /** Returns the prefix that runs a command on a host. */
    List<String> in(String host) {
        return List.of("ip", "netns", "exec", name + host);
    }

    public List<String> in(int number) {
        return in("m" + number);
    }

    /** Returns the prefix that runs a command in the bridge's namespace, whose interfaces are named m1, m2, …. */
    public List<String> inBridgeNamespace() {
        return in("bridge");
    }

    /** Attaches a host to the bridge, or detaches it so that another process can forward its packets. */
    public void setBridged(int host, boolean on) {
        List<String> arguments = new ArrayList<>(List.of("-n", name + "bridge", "link", "set", "m" + host));
        arguments.addAll(on ? List.of("master", "br0") : List.of("nomaster"));
        ip(arguments.toArray(new String[0]));
    }

    /** Limits the TCP buffers of all hosts, so that a test need not depend on how far the kernel lets them grow. */
    void limitSocketBuffers(int bytes) {
        String sizes = "4096 " + bytes + " " + bytes;
        hosts.forEach(host -> run(host, "sysctl", "net.ipv4.tcp_rmem=" + sizes, "net.ipv4.tcp_wmem=" + sizes));
    }

    /** Returns the open connections between two hosts on which at least this many bytes have yet to be delivered. */
    List<String> stalledConnections(int from, int to, int bytes) {
        return run("m" + from, "ss", "-Htn", "state", "established", "dst", address(to))
                .lines()
                .map(line -> line.strip().split("\\s+")) // receive queue, send queue, local address, peer
                .filter(columns -> Integer.parseInt(columns[1]) >= bytes)
                .map(columns -> columns[2] + " to " + columns[3])
                .toList();
    }

    private String run(String host, String... arguments) {
        List<String> command = new ArrayList<>(in(host));
        command.addAll(List.of(arguments));
        return Commands.run(command);
    }

    void cut(String host) {
        ip("-n", name + "bridge", "link", "set", host, "down");
    }

    void heal(String host) {
        ip("-n", name + "bridge", "link", "set", host, "up");
    }

    /** Drops packets in one direction, by sending them to an unused MAC address. */
    public void cut(int from, int to) {
        neighbour(from, "replace", address(to), "lladdr", NOBODY, "nud", "permanent");
    }

    /** Restores one direction. Idempotent, since overlapping faults may heal the same link. */
    public void heal(int from, int to) {
        cut(from, to);
        neighbour(from, "del", address(to));
    }

    private void neighbour(int of, String what, String address, String... how) {
        List<String> arguments =
                new ArrayList<>(List.of("-n", name + "m" + of, "neighbour", what, address, "dev", "eth0"));
        arguments.addAll(List.of(how));
        ip(arguments.toArray(new String[0]));
    }

    private static void ip(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        Commands.run(command);
    }

    private static void removeLeftovers() {
        try {
            Process list = new ProcessBuilder("ip", "netns", "list").start();
            for (String line : new String(list.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                String namespace = line.split(" ")[0];
                if (namespace.startsWith(PREFIX)
                        && ProcessHandle.of(Long.parseLong(namespace.split("-")[2]))
                                .isEmpty()) {
                    removeLeftover(namespace);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "these tests partition networks, which needs root and the command ip (package iproute2)", e);
        }
    }

    private static void removeLeftover(String namespace) {
        try {
            ip("netns", "del", namespace);
        } catch (IllegalStateException e) {
            // A parallel test JVM may have removed it first.
            if (Files.exists(Path.of("/run/netns", namespace))) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        hosts.forEach(host -> ip("netns", "del", Objects.requireNonNull(name) + host));
        ip("netns", "del", name + "bridge");
    }
}
