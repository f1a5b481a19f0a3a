package io.concordcache.faults.operator;

import io.concordcache.faults.operator.ListenerApplication.Role;
import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Restarts, kills and pauses three servers with default settings, and alters a cache, while one {@link ListenerApplication} writes
 * to it and two listen. Ends at the first lost, repeated or reordered event, or reported gap.
 */
public final class ListenerRun {
    public static final int DEFAULT_RATE = 500;

    private static final String JVM_OPTIONS = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData";
    private static final long PAUSE_MILLIS = 10_000;
    private static final long REST_MILLIS = 2_000;
    private static final long POLL_MILLIS = 200;
    private static final long READY_SECONDS = 90;

    /**
     * The parameters of a run.
     *
     * @param seed selects the order of restarts and the paused servers
     * @param seconds no further fault begins after this time
     * @param rate the target puts per second
     * @param jvmOptions for the servers and the clients
     */
    public record Settings(long seed, List<ListenerFault> faults, long seconds, int rate, List<String> jvmOptions) {}

    /**
     * The result of a run.
     *
     * @param failure empty if it passed
     * @param hasWrongEvents whether a listener's events were wrong although no gap was reported to it
     * @param puts the acknowledged puts
     * @param rate their number per second
     */
    public record Result(String failure, boolean hasWrongEvents, int faults, long puts, long rate) {}

    private final Settings settings;
    private final ServerProcesses servers;
    private final List<Member> members;
    private final Path output;
    private final Random random;
    private final Map<Role, Child> clients = new ConcurrentSkipListMap<>();
    private long beganNanos;
    private int faults;
    private long puts;
    private long rate;

    private ListenerRun(Settings settings, ServerProcesses servers, FreePorts.Block ports, Path output) {
        this.settings = settings;
        this.servers = servers;
        this.members = IntStream.range(0, 3)
                .mapToObj(i -> new Member("s" + i, "127.0.0.1", ports.first() + 2 * i)) // the next is the admin port
                .toList();
        this.output = output;
        this.random = new Random(settings.seed);
    }

    /** Runs once, and replaces the logs and the data in the output directory. */
    public static Result run(Settings settings, Path output) throws IOException {
        for (String directory : List.of("logs", "data", "temporary")) {
            Disks.delete(output.resolve(directory));
        }
        ServerLauncher launcher = new ServerLauncher(
                Path.of(System.getProperty("faults.server")),
                output.resolve("temporary"),
                JVM_OPTIONS + " -XX:SharedArchiveFile=classes.jsa " + String.join(" ", settings.jvmOptions));
        try (FreePorts.Block ports = FreePorts.reserveBlock();
                ServerProcesses servers = new ServerProcesses(launcher, Topology.FIXED_DISK, output)) {
            launcher.archiveClasses();
            return new ListenerRun(settings, servers, ports, output).run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private Result run() throws IOException, InterruptedException {
        Thread shutdownHook = new Thread(this::killClients, "kill-clients");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            start();
            injectFaults();
            ask(Role.WRITER, "stop");
            check("end");
            return new Result("", false, faults, puts, rate);
        } catch (Violation.Found e) {
            return new Result(e.getMessage(), e.violation.invariant() == Invariant.EVENTS_ONCE, faults, puts, rate);
        } finally {
            killClients();
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        }
    }

    private void start() throws IOException, InterruptedException {
        for (Member member : members) {
            startServer(member);
        }
        awaitReady();
        startClient(Role.WRITER);
        startClient(Role.OBSERVER);
        ask(Role.WRITER, "write " + settings.rate);
        beganNanos = System.nanoTime();
        Thread.sleep(REST_MILLIS);
    }

    private void startServer(Member member) throws IOException {
        servers.startWithDefaults(member, members, List.of("--directory=" + servers.directory(member.name())));
    }

    private void startClient(Role role) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(JVM_OPTIONS.split(" ")));
        command.addAll(settings.jvmOptions);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                ListenerApplication.class.getName(),
                members.stream().map(Member::address).collect(Collectors.joining(",")),
                role.name()));
        Child client = Child.start(command, output.resolve("logs").resolve(name(role) + ".log"), Map.of());
        clients.put(role, client);
        String response = Child.await(client.first(READY_SECONDS), READY_SECONDS);
        if (!response.equals("up")) {
            throw new Violation.Found(Invariant.PROGRESS, "the " + name(role) + " did not start: " + response);
        }
    }

    private void killClients() {
        Child.killAll(clients.values());
    }

    private void injectFaults() throws IOException, InterruptedException {
        for (ListenerFault fault : settings.faults) {
            faults++;
            String target = inject(fault);
            awaitReady();
            if (fault == ListenerFault.KILL_LEADER) {
                String bound = "--max-entries=" + (ListenerApplication.MAX_ENTRIES + faults);
                servers.command(servers.all(), List.of("cache", "alter", ListenerApplication.CACHE, bound), 0);
            }
            Thread.sleep(REST_MILLIS);
            check(faults + " " + fault + " " + target);
            if (TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) >= settings.seconds) {
                return;
            }
        }
    }

    /** Returns the names of the affected processes. */
    private String inject(ListenerFault fault) throws IOException, InterruptedException {
        return switch (fault) {
            case ROLLING_RESTART -> restartAll();
            case KILL_LEADER -> {
                Member leader = awaitReady();
                servers.kill(leader.name());
                startServer(leader);
                yield leader.name();
            }
            case PAUSE_LEADER -> pause(awaitReady());
            case PAUSE_SERVER -> {
                String address = ask(random.nextBoolean() ? Role.WRITER : Role.OBSERVER, "server");
                Member server = members.stream()
                        .filter(member -> member.address().equals(address))
                        .findFirst()
                        .orElseThrow();
                if (server.equals(awaitReady())) {
                    var _ = new AdminClient(server).send("POST", "/v1/leader", "{}"); // or it pauses as the leader
                    Thread.sleep(REST_MILLIS);
                }
                yield pause(server);
            }
            case PAUSE_CLIENT -> {
                clients.get(Role.OBSERVER).signal("STOP");
                Thread.sleep(PAUSE_MILLIS);
                clients.get(Role.OBSERVER).signal("CONT");
                yield name(Role.OBSERVER);
            }
        };
    }

    private String restartAll() throws IOException, InterruptedException {
        List<Member> order = new ArrayList<>(members);
        Collections.shuffle(order, random);
        for (Member member : order) {
            awaitReady();
            servers.stop(member.name());
            startServer(member);
        }
        return order.stream().map(Member::name).collect(Collectors.joining(","));
    }

    private String pause(Member member) throws InterruptedException {
        servers.signal(member.name(), "STOP");
        Thread.sleep(PAUSE_MILLIS);
        servers.signal(member.name(), "CONT");
        return member.name();
    }

    /** Waits until all servers are ready, and returns the leader. */
    private Member awaitReady() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (System.nanoTime() - deadline < 0) {
            boolean areReady = servers.all().stream()
                    .allMatch(server -> server.admin().get("/health/ready").isOk());
            Optional<Member> leader = areReady ? leader() : Optional.empty();
            if (leader.isPresent()) {
                return leader.get();
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new Violation.Found(Invariant.PROGRESS, "the servers were not ready within " + READY_SECONDS + " s");
    }

    private Optional<Member> leader() {
        AdminClient.Reply status = new AdminClient(members.get(0)).get("/v1/status");
        return Membership.ifSettled(status.body(), List.of())
                .flatMap(membership -> members.stream()
                        .filter(member -> "leader".equals(membership.roles().get(member.name())))
                        .findFirst());
    }

    private void check(String step) {
        puts = Long.parseLong(ask(Role.WRITER, "puts"));
        rate = Math.round(puts * 1e9 / (System.nanoTime() - beganNanos));
        System.out.printf(Locale.ROOT, "%tT %-28s %,9d puts, %d a second%n", LocalTime.now(), step, puts, rate);
        clients.keySet().forEach(role -> ask(role, "check"));
    }

    /** Returns what follows {@code ok} in the response; any other response ends the run. */
    private String ask(Role role, String command) {
        String response = clients.get(role).ask(command);
        if (response.startsWith("ok")) {
            return response.substring("ok".length()).strip();
        }
        Invariant broken = response.startsWith("wrong")
                ? Invariant.EVENTS_ONCE
                : response.startsWith("gap") ? Invariant.NO_GAP : Invariant.PROGRESS;
        throw new Violation.Found(broken, name(role) + ", " + command + ": " + response);
    }

    private static String name(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
