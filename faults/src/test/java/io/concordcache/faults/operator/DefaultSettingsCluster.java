package io.concordcache.faults.operator;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers with the default settings of Concord and of the JVM, but for the heap size. Closing it kills them. */
public final class DefaultSettingsCluster implements AutoCloseable {
    private final FreePorts.Block ports = FreePorts.reserveBlock();
    private final List<Member> members = IntStream.range(0, 3)
            .mapToObj(i -> new Member("s" + i, "127.0.0.1", ports.first() + 2 * i)) // the next port is the admin port
            .toList();
    private final Map<Member, Process> processes = new HashMap<>();
    private final ServerLauncher launcher;
    private final Path output;

    /**
     * Starts no server.
     *
     * @param home the server distribution
     * @param output for the logs; what is there is deleted
     * @param heap as for {@code -Xmx}
     */
    public DefaultSettingsCluster(Path home, Path output, String heap) throws IOException {
        Disks.delete(output);
        this.launcher = new ServerLauncher(home, output.resolve("temporary"), "-Xmx" + heap);
        this.output = output.toAbsolutePath();
    }

    public List<Member> members() {
        return members;
    }

    /** Starts a server without a directory, and returns before it is ready. */
    public void start(Member member) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--members=" + members.stream().map(Member::toString).collect(Collectors.joining(",")),
                "--member=" + member.name(),
                "--admin=" + AdminClient.addressOf(member)));
        processes.put(member, launcher.start(arguments, logFile(member)));
    }

    public boolean isReady(Member member) {
        return new AdminClient(member).get("/health/ready").isOk();
    }

    public void kill(Member member) {
        processes.remove(member).destroyForcibly().onExit().join();
    }

    /** Of all its starts. */
    public String log(Member member) throws IOException {
        return Files.readString(logFile(member));
    }

    private Path logFile(Member member) {
        return output.resolve(member.name() + ".log");
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(Process::destroy); // so that they delete their temporary files
        processes
                .values()
                .forEach(process -> process.onExit()
                        .completeOnTimeout(process, 30, TimeUnit.SECONDS)
                        .join());
        List.copyOf(processes.keySet()).forEach(this::kill);
        ports.close();
    }
}
