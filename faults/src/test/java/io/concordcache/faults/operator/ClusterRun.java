package io.concordcache.faults.operator;

import io.concordcache.faults.operator.MemberStep.Verb;
import io.concordcache.faults.operator.OperatorHistoryChecker.Loss;
import io.concordcache.faults.operator.RemedySelector.Advice;
import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The run of one seed: rounds of actions on one cluster, each followed by healing, a checkpoint and the judges. */
final class ClusterRun {
    private static final long POLL_MILLIS = 100;

    /** The result of a run; {@code transcript} has a line for each action, remedy and checkpoint. */
    record Result(int actions, int remedies, long operations, List<String> transcript, List<Violation> violations) {}

    private final Topology topology;
    private final MemberInventory inventory;
    private final ActionPlanner planner;
    private final ServerProcesses servers;
    private final Consumer<String> progress;
    private final Workload workload = new Workload();
    private final DataDeletionChecker disks = new DataDeletionChecker();
    private final List<String> transcript = new ArrayList<>();
    private final List<Loss> losses = new ArrayList<>();
    private int actions;
    private int remedies;
    private int bootstraps = 1;
    private int markers;
    private String checkpointMarker = "";
    /** All members that served at the last checkpoint have the writes acknowledged before this time. */
    private long checkpointNanos = Long.MAX_VALUE;

    private boolean mayStartEmpty;

    private ClusterRun(long seed, ServerProcesses servers, int firstPort, Consumer<String> progress) {
        this.topology = Topology.ofSeed(seed);
        this.inventory = new MemberInventory(topology);
        this.planner = new ActionPlanner(topology, inventory, seed, firstPort);
        this.servers = servers;
        this.progress = progress;
    }

    /** Runs until a round ends with at least this many actions, or until a violation. Leaves the evidence in {@code output}. */
    static Result run(long seed, int actions, ServerLauncher launcher, Path output, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (FreePorts.Block ports = FreePorts.reserveBlock();
                ServerProcesses servers = new ServerProcesses(launcher, Topology.ofSeed(seed), output)) {
            ClusterRun run = new ClusterRun(seed, servers, ports.first(), progress);
            Result result = run.rounds(actions);
            Files.write(output.resolve("actions.log"), result.transcript);
            Files.write(
                    output.resolve("history.ops"),
                    run.workload.history().stream().map(Op::toString).toList());
            return result;
        }
    }

    private Result rounds(int wanted) throws IOException, InterruptedException {
        Set<Violation> violations = new LinkedHashSet<>();
        try {
            while (actions < wanted && violations.isEmpty()) {
                round();
                violations.addAll(judge());
            }
        } catch (Violation.Found e) {
            violations.add(e.violation);
            acceptNewCluster();
            violations.addAll(judge());
        }
        long operations = workload.history().stream()
                .filter(op -> op.outcome() == Op.Outcome.OK)
                .count();
        return new Result(actions, remedies, operations, transcript, List.copyOf(violations));
    }

    private void round() throws IOException, InterruptedException {
        List<OperatorAction> round = planner.nextRound();
        mayStartEmpty = round.stream().anyMatch(action -> action.kind() == OperatorAction.Kind.BOOTSTRAP)
                || (!topology.hasDisks() && inventory.mayHaveLostQuorum());
        for (OperatorAction action : round) {
            note(++actions + ". " + action);
            for (MemberStep step : action.steps()) {
                execute(step);
            }
            Thread.sleep(action.delayMillis());
            checkDisks();
        }
        heal();
    }

    private void execute(MemberStep step) throws IOException, InterruptedException {
        String name = step.member().name();
        switch (step.verb()) {
            case START, JOIN -> workload.attach(servers.start(step));
            case TERMINATE -> servers.terminate(name);
            case STOP -> servers.stop(name);
            case KILL -> servers.kill(name);
            case PAUSE -> servers.signal(name, "STOP");
            case RESUME -> servers.signal(name, "CONT");
            case WIPE -> {
                disks.forget(servers.directory(name));
                servers.wipe(name);
            }
            case ADD -> {
                awaitJoining(servers.get(name));
                servers.members(others(name), "add", step.member().toString());
            }
            case REMOVE -> servers.members(others(name), "remove", name, "--yes");
            case RETIRE -> {
                checkDisks();
                disks.forget(servers.directory(name));
            }
        }
    }

    private List<ServerHandle> others(String name) {
        return servers.all().stream().filter(each -> !each.name().equals(name)).toList();
    }

    private void awaitJoining(ServerHandle server) throws InterruptedException {
        long began = System.nanoTime();
        while (!Remedy.ADD.isNamedIn(server.output())) {
            if (System.nanoTime() - began > RemedySelector.BOUND_NANOS) {
                throw new Violation.Found(
                        Invariant.PROGRESS, server.name() + " did not request to be added: " + server.outputTail());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits for a checkpoint, and follows the members' advice meanwhile. */
    private void heal() throws IOException, InterruptedException {
        List<String> survivors = new ArrayList<>(inventory.where(each -> each.isCurrent && each.isRunning()).stream()
                .map(each -> each.member.name())
                .toList());
        Collections.rotate(survivors, actions);
        long since = System.nanoTime();
        RemedySelector triage = new RemedySelector(inventory.mayHaveLostQuorum(), survivors, since);
        while (true) {
            List<HealthProbeResult> probes = latestProbes(since);
            if (probes.stream().allMatch(HealthProbeResult::serves) && checkpoint()) {
                return;
            }
            Optional<Advice> advice = triage.next(probes, System.nanoTime());
            if (advice.isPresent()) {
                checkDisks();
                probes.stream().filter(each -> !each.serves()).forEach(each -> note("   " + each));
                follow(advice.get());
                since = System.nanoTime();
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private List<HealthProbeResult> latestProbes(long sinceNanos) {
        return servers.all().stream()
                .map(each -> workload.latest(each, sinceNanos))
                .toList();
    }

    private void follow(Advice advice) throws IOException, InterruptedException {
        remedies++;
        note("   remedy: " + advice.remedy() + " " + advice.member());
        ServerHandle server = servers.get(advice.member());
        Member member = server.member();
        MemberStep stop = new MemberStep(Verb.STOP, member);
        MemberStep wipe = new MemberStep(Verb.WIPE, member);
        MemberStep start = new MemberStep(Verb.START, member, planner.members());
        switch (advice.remedy()) {
            case RECOVER -> {
                losses.add(new Loss(checkpointNanos, System.nanoTime()));
                inventory.recovered();
                servers.members(List.of(server), "recover", "--yes");
            }
            case RESTART, CORRECT_SEEDS -> perform(stop, start);
            case REMOVE_DIRECTORY -> perform(stop, wipe, start);
            case ADD ->
                perform(
                        stop,
                        wipe,
                        new MemberStep(Verb.JOIN, member, planner.members()),
                        new MemberStep(Verb.ADD, member));
        }
    }

    private void perform(MemberStep... steps) throws IOException, InterruptedException {
        for (MemberStep step : steps) {
            inventory.apply(step);
            execute(step);
        }
    }

    /** Writes a marker through one member, and reads it and the previous one through all; false if any of that fails. */
    private boolean checkpoint() {
        List<ServerHandle> running = servers.all();
        ServerHandle writer = running.get(actions % running.size());
        Optional<Membership> membership = Membership.ifSettled(
                writer.admin().get("/v1/status").body(),
                running.stream().map(ServerHandle::name).toList());
        String marker = "checkpoint-" + ++markers + "-marker";
        if (membership.isEmpty() || !workload.createCache(writer) || !workload.write(writer, marker, marker)) {
            return false;
        }
        long written = System.nanoTime();
        for (ServerHandle server : running) {
            if (!workload.read(server, marker)
                    || !(checkpointMarker.isEmpty() || workload.read(server, checkpointMarker))) {
                return false;
            }
        }
        acceptNewCluster();
        checkDisks();
        for (ServerHandle server : running) {
            if (topology.hasDisks() && !disks.expect(servers.directory(server.name()), marker)) {
                return false;
            }
        }
        checkpointMarker = marker;
        checkpointNanos = written;
        inventory.checkpoint(membership.get().roles().keySet(), membership.get().voters());
        note("   healthy: " + membership.get().roles());
        return true;
    }

    /** Accepts the loss of all data, if this round allows a new cluster and one has appeared. */
    private void acceptNewCluster() {
        if (mayStartEmpty) {
            workload.cacheMissingAfter(checkpointNanos).ifPresent(nanos -> {
                losses.add(Loss.ofEverything(nanos));
                losses.sort(Comparator.comparingLong(Loss::untilNanos));
                bootstraps++;
                mayStartEmpty = false;
            });
        }
    }

    private void checkDisks() {
        disks.judge().ifPresent(violation -> {
            throw new Violation.Found(violation);
        });
    }

    private List<Violation> judge() {
        return Stream.of(
                        ClusterIdChecker.judge(workload.acks(), bootstraps),
                        OperatorHistoryChecker.judge(workload.history(), losses),
                        ReadinessChecker.judge(workload.probes()),
                        disks.judge())
                .flatMap(Optional::stream)
                .toList();
    }

    static String withTime(String text) {
        return String.format(Locale.ROOT, "%1$tT.%1$tL %2$s", LocalTime.now(ZoneId.systemDefault()), text);
    }

    private void note(String text) {
        String line = withTime(text);
        transcript.add(line);
        progress.accept(line);
    }
}
