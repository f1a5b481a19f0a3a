package io.concordcache.faults.operator;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers with disks that fail together, for tests of their clients. Closing it kills them. */
public final class OutageCluster implements AutoCloseable {
    private static final int SIZE = 3;

    private final FreePorts.Block ports = FreePorts.reserveBlock();
    private final List<Member> members = IntStream.range(0, SIZE)
            .mapToObj(i -> new Member("s" + i, "127.0.0.1", ports.first() + 2 * i)) // the next port is the admin port
            .toList();
    private final ServerProcesses servers;

    /**
     * Starts no server.
     *
     * @param home the server distribution
     * @param output for logs and data; what is there is deleted
     */
    public OutageCluster(Path home, Path output) throws IOException, InterruptedException {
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
            servers.start(new MemberStep(MemberStep.Verb.START, member, members));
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
