package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The processes and directories of one cluster. Closing it kills the processes. */
final class ServerProcesses implements AutoCloseable {
    private static final long EXIT_SECONDS = 60;

    private final ServerLauncher launcher;
    private final Topology topology;
    private final Path output;
    private final Map<String, ServerHandle> started = new ConcurrentSkipListMap<>();
    private final Thread shutdownHook = new Thread(this::killAll, "kill-servers");

    ServerProcesses(ServerLauncher launcher, Topology topology, Path output) throws IOException {
        this.launcher = launcher;
        this.topology = topology;
        this.output = output.toAbsolutePath();
        Files.createDirectories(output.resolve("logs"));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Those that the operator has started and not stopped, even if they have exited by themselves. */
    List<ServerHandle> all() {
        return List.copyOf(started.values());
    }

    ServerHandle get(String name) {
        return started.get(name);
    }

    Path directory(String name) {
        return output.resolve("data").resolve(name);
    }

    ServerHandle start(MemberStep step) throws IOException {
        Member member = step.member();
        List<String> arguments = new ArrayList<>(List.of("--members-away=" + ActionPlanner.AWAY_MILLIS + "ms"));
        if (topology.isElastic()) {
            arguments.add("--members-voters=" + Topology.VOTERS);
        }
        if (topology.hasDisks()) {
            arguments.add("--directory=" + directory(member.name()));
        }
        if (step.verb() == MemberStep.Verb.JOIN) {
            arguments.add("--join");
        }
        return start(member, step.seeds(), arguments);
    }

    /** Starts a server with these options instead of the topology's. */
    ServerHandle start(Member member, List<Member> seeds, List<String> options) throws IOException {
        List<String> all = new ArrayList<>(List.of("--operation-timeout=3s", "--snapshot-entries=200"));
        all.addAll(options);
        return startWithDefaults(member, seeds, all);
    }

    /** The same with the default timeout and snapshot interval. */
    ServerHandle startWithDefaults(Member member, List<Member> seeds, List<String> options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--members=" + seeds.stream().map(Member::toString).collect(Collectors.joining(",")),
                "--member=" + (seeds.contains(member) ? member.name() : member),
                "--admin=" + AdminClient.addressOf(member)));
        arguments.addAll(options);
        Path log = log(member.name(), arguments);
        long offset = Files.size(log);
        ServerHandle server = new ServerHandle(member, launcher.start(arguments, log), log, offset);
        started.put(member.name(), server);
        return server;
    }

    void terminate(String name) {
        get(name).process().destroy();
    }

    void stop(String name) throws InterruptedException {
        terminate(name);
        awaitExit(name);
    }

    void kill(String name) throws InterruptedException {
        get(name).process().destroyForcibly();
        awaitExit(name);
    }

    private void awaitExit(String name) throws InterruptedException {
        if (!get(name).process().waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
            throw new Violation.Found(Invariant.PROGRESS, name + " did not exit within " + EXIT_SECONDS + " s");
        }
        started.remove(name);
    }

    void signal(String name, String signal) {
        Process process = get(name).process();
        if (process.isAlive()) {
            Commands.run("sh", "-c", "kill -s " + signal + " " + process.pid() + " || true"); // it may just have exited
        }
    }

    void wipe(String name) throws IOException {
        Disks.delete(directory(name));
    }

    /**
     * Runs {@code concord members} against these members.
     *
     * @throws Violation.Found if the command fails
     */
    void members(List<ServerHandle> targets, String... words) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("members"));
        arguments.addAll(List.of(words));
        command(targets, arguments, 0);
    }

    /**
     * Runs a command against these members, and returns its output.
     *
     * @throws Violation.Found if it does not exit with this code
     */
    String command(List<ServerHandle> targets, List<String> words, int code) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(words);
        arguments.add("--timeout=30s");
        arguments.add("--servers="
                + targets.stream().map(each -> each.member().address()).collect(Collectors.joining(",")));
        Path log = log("commands", arguments);
        int offset = (int) Files.size(log);
        Process process = launcher.start(arguments, log);
        try {
            boolean hasExited = process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
            String text = Files.readString(log, StandardCharsets.ISO_8859_1)
                    .substring(offset)
                    .strip();
            if (!hasExited || process.exitValue() != code) {
                throw new Violation.Found(
                        Invariant.PROGRESS,
                        "concord " + String.join(" ", arguments) + (code == 0 ? " failed: " : " was not refused: ")
                                + text);
            }
            return text;
        } finally {
            process.destroyForcibly();
        }
    }

    private Path log(String name, List<String> arguments) throws IOException {
        return Files.writeString(
                output.resolve("logs").resolve(name + ".log"),
                "$ concord " + String.join(" ", arguments) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private void killAll() {
        all().forEach(each -> each.process().destroyForcibly());
        all().forEach(each -> each.process().onExit().join());
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
