package io.concordcache.faults;

import io.concordcache.faults.loads.SharedVersionLedger;
import io.concordcache.hibernate.stress.PostgreSql;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.value.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Three members and a client under faults, each with an application of {@code faults.loads}, and their PostgreSQL server. */
final class StaleLoadRun implements AutoCloseable {
    static final List<Fault.Kind> KINDS = List.of(
            Fault.Kind.KILL_LEADER,
            Fault.Kind.KILL_FOLLOWER,
            Fault.Kind.KILL_CLIENT,
            Fault.Kind.STOP_LEADER,
            Fault.Kind.STOP_FOLLOWER,
            Fault.Kind.CUT_LEADER,
            Fault.Kind.CUT_FOLLOWER,
            Fault.Kind.CUT_CLIENT,
            Fault.Kind.CUT_IN,
            Fault.Kind.CUT_OUT,
            Fault.Kind.TRANSFER,
            Fault.Kind.LAG);
    private static final long RECOVERY_SECONDS = 60;
    /** Added to the rest between faults, since most faults stall all callers. */
    private static final long REST_MILLIS = 3_000;

    private final FaultPlan plan;
    private final NodeProcesses nodes;
    private final FaultInjector injector;
    private final Path ledgerFile;
    private final SharedVersionLedger ledger;
    private final String url;
    private final Child database;
    private final Thread shutdownHook = new Thread(this::end, "end");
    private final Set<String> sessionsWithApplication = new HashSet<>();
    private int faults;

    /** @param databaseDirectory empty, and within reach of the user {@code nobody} */
    StaleLoadRun(Path output, Path databaseDirectory, long seed, Canary canary) throws IOException {
        Commands.check();
        if (!PostgreSql.isInstalled()) {
            throw new IllegalStateException("this test needs PostgreSQL (Debian: apt-get install postgresql)");
        }
        Disks.delete(output);
        Path work = Files.createDirectories(output.resolve("work"));
        Path logs = output.resolve("logs");
        this.plan = new FaultPlan(seed, KINDS, RunMode.QUICK.longestMillis(), RunMode.QUICK.longestStopMillis());
        this.ledgerFile = work.resolve("ledger");
        this.ledger = new SharedVersionLedger(ledgerFile);
        this.nodes = new NodeProcesses(work, logs, 3, 1, 1, seed, canary, System.nanoTime());
        this.injector = new FaultInjector(nodes, (from, until) -> {});
        int host = nodes.otherHosts().get(0);
        String address = nodes.network().member(host).host();
        List<String> command = new ArrayList<>(nodes.network().in(host));
        command.addAll(PostgreSql.command(address, databaseDirectory));
        this.url = PostgreSql.url(address);
        this.database = Child.start(command, logs.resolve("database.log"), Map.of());
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    SharedVersionLedger ledger() {
        return ledger;
    }

    /** The number of faults injected so far. */
    int faults() {
        return faults;
    }

    /** Starts the cluster, and then the applications. */
    void start() {
        for (String id : nodes.members()) {
            nodes.set(id, "read-lease", ReadLeaseOption.SHORT.text());
        }
        injector.restart(nodes.members());
        injector.restart(nodes.clients());
        nodes.all().forEach(id -> awaitAnswer(id, "feature-level", "level " + FeatureLevel.LATEST));
        awaitApplications();
    }

    /** Injects one fault after the other until the condition holds or the time is over. */
    void injectUntil(BooleanSupplier isDone, Duration limit) throws IOException {
        long start = System.nanoTime();
        while (!isDone.getAsBoolean() && since(start).compareTo(limit) < 0) {
            Fault fault = plan.next();
            FaultInjector.pause(REST_MILLIS + fault.restMillis());
            String target = injector.inject(fault, unused -> {}).target();
            faults++;
            awaitApplications();
            System.out.printf(
                    "%4d s %,10d reads  fault %d: %s %s%n",
                    since(start).toSeconds(),
                    ledger.total(SharedVersionLedger.Count.READS),
                    fault.number(),
                    fault.kind().text(),
                    target);
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Waits until all processes serve, and starts the application in those that are new. */
    private void awaitApplications() {
        for (String id : nodes.all()) {
            awaitAnswer(id, "probe", "ok");
            if (sessionsWithApplication.add(nodes.session(id))) {
                ledger.setThrottled(true);
                awaitAnswer(id, "application " + url + " " + ledgerFile, "ok");
            }
        }
        ledger.setThrottled(false);
    }

    private void awaitAnswer(String id, String command, String expected) {
        String[] said = {""};
        try {
            FaultInjector.await(id + " answers " + command, RECOVERY_SECONDS, () -> {
                said[0] = nodes.ask(id, command);
                return said[0].equals(expected) ? expected : null;
            });
        } catch (FaultInjector.ViolationException e) {
            throw new FaultInjector.ViolationException(e.getMessage() + "; it said: " + said[0]);
        }
    }

    /** Ends all processes, and prints the counters. */
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        end();
    }

    private void end() {
        try {
            nodes.killAll();
            System.out.println(ledger.table());
            database.end();
        } finally {
            nodes.close();
        }
    }
}
