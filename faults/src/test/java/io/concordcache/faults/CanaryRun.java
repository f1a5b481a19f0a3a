package io.concordcache.faults;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Repeats a {@link CanaryScenario} until the {@link JournalChecker} has a finding or the time is up. */
final class CanaryRun {
    /** Outlasts a fault, so that callers retry instead of giving up. */
    private static final String OPERATION_TIMEOUT = "8s";

    private static final int WRITERS = 2;
    /** Keeps each process below the number of operations at which it would move to keys of its own. */
    private static final long READ_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The time under load before the trigger, in which leases are granted and near caches fill. */
    private static final long WARM_UP_MILLIS = 1_500;
    /** The time under load after the trigger, in which callers observe its effect. */
    private static final long OBSERVE_MILLIS = 500;

    private static final long READY_SECONDS = 60;

    enum Outcome {
        /** The history has a response that a correct cache could not give. */
        CAUGHT,
        NOTHING_FOUND,
        /** Something else went wrong, such as a failed start or an inconclusive check. */
        ERROR
    }

    record Result(Outcome outcome, int attempts, long operations, long seconds) {}

    private final long base = System.nanoTime();
    private final OperationCounts counts = new OperationCounts(base);
    private final CanaryScenario scenario;
    private final Random random;
    private final NodeProcesses nodes;
    private final JournalChecker checker;
    private final FaultInjector injector;
    private int attempts;

    /** @param canary {@link Canary#NONE} for a control run */
    CanaryRun(CanaryScenario scenario, Canary canary, long seed, Path output) throws IOException {
        Commands.check();
        Disks.delete(output);
        this.scenario = scenario;
        this.random = new Random(seed);
        this.nodes = new NodeProcesses(
                Files.createDirectories(output.resolve("work")),
                output.resolve("logs"),
                scenario.cluster().members(),
                scenario.cluster().clients(),
                0,
                seed,
                canary,
                base);
        this.checker = new JournalChecker(nodes.journals(), output.resolve("evidence"), base, counts);
        this.injector = new FaultInjector(nodes, checker::jump);
    }

    /** Runs once, and begins no further attempt after this many seconds. */
    Result run(long seconds, PrintStream out) throws IOException {
        Thread cleanUp = new Thread(nodes::close, "clean-up");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        boolean failed = false;
        try {
            start();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            attempt();
            while (checker.findings().isEmpty() && System.nanoTime() - end < 0) {
                awaitNewKeys();
                attempt();
            }
        } catch (FaultInjector.ViolationException e) {
            out.println("  " + e.getMessage());
            failed = true;
        } finally {
            nodes.close();
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        }
        checkHistory();
        if (counts.total().answered() == 0) {
            out.println("  no operation completed");
            failed = true;
        }
        List<JournalChecker.Finding> findings = checker.findings();
        findings.forEach(each -> out.println("  " + each.kind() + " " + each.group() + ": "
                + each.what().lines().findFirst().orElse("")));
        Outcome outcome = findings.stream().anyMatch(each -> each.kind().equals("violation"))
                ? Outcome.CAUGHT
                : failed || !findings.isEmpty() ? Outcome.ERROR : Outcome.NOTHING_FOUND;
        return new Result(
                outcome, attempts, counts.total().all(), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - base));
    }

    private void start() {
        if (scenario.cluster() == CanaryScenario.Cluster.TWO_SHARDS) {
            nodes.splitIntoShards(List.of(1));
        }
        for (String id : nodes.all()) {
            nodes.set(id, "read-lease", scenario.lease().text());
            nodes.set(id, "read-lease-keep-alive", ClientFault.KEEP_ALIVE);
            nodes.set(id, "operation-timeout", OPERATION_TIMEOUT);
        }
        injector.restart(nodes.members());
        injector.restart(nodes.clients());
    }

    private void attempt() throws IOException {
        attempts++;
        List<String> callers = nodes.shards().size() > 1 ? nodes.clients() : nodes.all();
        int readers = OperationMix.Group.NEAR.slots();
        awaitOk(callers, "fill 1 1");
        awaitOk(callers, "load " + readers + " " + READ_PAUSE_NANOS + " " + OperationMix.Profile.ONE_KEY_READS);
        if (scenario.writesPerSecond() > 0) {
            long writePause = TimeUnit.SECONDS.toNanos(1) * WRITERS * callers.size() / scenario.writesPerSecond();
            awaitOk(callers, "load " + WRITERS + " " + writePause + " " + OperationMix.Profile.SWAPS);
        }
        FaultInjector.pause(WARM_UP_MILLIS);
        scenario.trigger().fire(nodes, injector, random);
        FaultInjector.pause(OBSERVE_MILLIS);
        awaitOk(callers, "stop");
        checkHistory();
    }

    private void awaitOk(List<String> ids, String command) {
        for (String id : ids) {
            FaultInjector.await(
                    id + ": " + command,
                    READY_SECONDS,
                    () -> nodes.ask(id, command).equals("ok") ? "" : null);
        }
    }

    /** Includes the current generation of keys, so no worker may be running. */
    private void checkHistory() {
        checker.judge(System.nanoTime() + KeySelector.GENERATION_NANOS);
    }

    /** The checker ignores further operations on a generation that it has checked. */
    private void awaitNewKeys() {
        long elapsed = (System.nanoTime() - base) % KeySelector.GENERATION_NANOS;
        FaultInjector.pause(TimeUnit.NANOSECONDS.toMillis(KeySelector.GENERATION_NANOS - elapsed) + 1);
    }
}
