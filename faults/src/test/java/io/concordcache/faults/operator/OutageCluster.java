package io.concordcache.faults.operator;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Servers that fail together, for tests of their clients. Closing it kills them. */
public final class OutageCluster implements AutoCloseable {
    private static final int SIZE = 3;

    private final FreePorts.Block ports = FreePorts.reserveBlock();
    private final List<Member> members;
    private final Durability durability;
    private final ServerProcesses servers;

    /**
     * Defines three servers with disks, and starts none.
     *
     * @param home the server distribution
     * @param output for logs and data; what is there is deleted
     */
    public OutageCluster(Path home, Path output) throws IOException, InterruptedException {
        this(home, output, SIZE, Durability.DISK);
    }

    /** The same for a server that runs alone. */
    public static OutageCluster ofOneServer(Path home, Path output, Durability durability)
            throws IOException, InterruptedException {
        return new OutageCluster(home, output, 1, durability);
    }

    private OutageCluster(Path home, Path output, int size, Durability durability)
            throws IOException, InterruptedException {
        this.durability = durability;
        members = IntStream.range(0, size)
                .mapToObj(i -> new Member("s" + i, "127.0.0.1", ports.first() + 2 * i)) // the next is the admin port
                .toList();
        Disks.delete(output);
        ServerLauncher launcher = new ServerLauncher(home, output.resolve("temporary"));
        launcher.archiveClasses();
        servers = new ServerProcesses(launcher, Topology.FIXED_DISK, output);
    }

    /** The value of a client's setting {@code servers}. */
    public String addresses() {
        return members.stream().map(Member::address).collect(Collectors.joining(","));
    }

    /** Returns before the servers are ready. */
    public void start() throws IOException {
        for (Member member : members) {
            List<String> options = new ArrayList<>(List.of(
                    "--members-away=" + ActionPlanner.AWAY_MILLIS + "ms",
                    "--durability=" + durability.name().toLowerCase(Locale.ROOT)));
            if (durability != Durability.MEMORY) {
                options.add("--directory=" + servers.directory(member.name()));
            }
            servers.start(member, members, options);
        }
    }

    /** Whether a server answers its readiness probe with success. */
    public boolean isReady() {
        return servers.all().stream()
                .anyMatch(server -> server.admin().get("/health/ready").isOk());
    }

    public void kill() throws InterruptedException {
        for (Member member : members) {
            servers.kill(member.name());
        }
    }

    /** Shuts the servers down gracefully. */
    public void stop() throws InterruptedException {
        for (Member member : members) {
            servers.stop(member.name());
        }
    }

    /** Stops the processes with SIGSTOP: their connections stay open, and nothing answers. */
    public void pause() {
        members.forEach(member -> servers.signal(member.name(), "STOP"));
    }

    public void resume() {
        members.forEach(member -> servers.signal(member.name(), "CONT"));
    }

    @Override
    public void close() throws IOException {
        servers.close();
        ports.close();
    }
}
