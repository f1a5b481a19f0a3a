package io.concordcache.faults;

import io.concordcache.faults.RunReport.Anomaly;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of a cluster under load and faults, from startup to the report. */
final class FaultRun {
    private static final int WORKERS = 4;
    /** The target ratio of near-cache reads to other calls on partitioned caches. */
    private static final int LEASED_READS_PER_CALL = 10;

    private static final long RECOVERY_SECONDS = Long.getLong("faults.patience", 30);
    private static final long EQUAL_SECONDS = 60;
    /** Every operation has completed or timed out after this time. */
    private static final long ANSWERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The resources that a process samples, in response order. Sizes are in bytes. */
    private static final List<String> SAMPLES = List.of(
            "heap after GC",
            "resident",
            "direct buffers",
            "classes and code",
            "log and snapshots",
            "threads",
            "file handles");

    /** Longer than a run with all its clock jumps. */
    private static final long ALTERED_TTL_DAYS = 1_000;

    private static final int FINDINGS = 20;
    private static final long THREADS_SECONDS = 5;
    private static final int HEAP_OF_LARGE_VALUES_MEGABYTES = 400;

    /**
     * The size of a run: it stops when both counts are reached, or at the time limit.
     *
     * @param seconds the time limit
     */
    record Amount(long seconds, int faults, long operations) {
        static Amount ofSeconds(long seconds) {
            return new Amount(seconds, Integer.MAX_VALUE, 0);
        }

        boolean isReached(int injected, long done) {
            return injected >= faults && done >= operations;
        }
    }

    /**
     * The parameters of a run.
     *
     * @param sharded whether {@code members} form the home shard, and further shards come and go
     * @param rate the target operations per second of all workers together
     * @param longestMillis the maximum duration of a fault; {@code longestStopMillis} is that of a long SIGSTOP
     * @param lease the read lease of all members
     * @param samples whether to sample resource usage
     * @param applications the number of Hibernate applications
     * @param repeat the command that repeats the run, without the seed
     */
    record Settings(
            long seed,
            int members,
            boolean sharded,
            int clients,
            Amount amount,
            int rate,
            List<Fault.Kind> kinds,
            long longestMillis,
            long longestStopMillis,
            ReadLeaseOption lease,
            boolean samples,
            int applications,
            Path output,
            String repeat) {}

    private final Settings settings;
    private final PrintStream out;
    private final long base = System.nanoTime();
    private final OperationCounts counts = new OperationCounts(base);
    private final GrowthTracker growths = new GrowthTracker();
    private final List<RunReport.Injected> faults = new ArrayList<>();
    private final List<TimelineRenderer.LeaderChange> leads = new CopyOnWriteArrayList<>();
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<String>> alterations = new ArrayList<>();
    private final NodeProcesses nodes;
    private final JournalChecker judge;
    private final HibernateApplications applications;
    private final @Nullable ShardDriver shards;
    private long lastTerm = -1;
    private long sampled = base;
    private long destroyedEpoch = -1;
    private long destroyedGeneration = -1;
    private long events;
    private long gaps;
    private RunReport.Transactions transactions = RunReport.Transactions.NONE;

    private FaultRun(Settings settings, PrintStream out) throws IOException {
        this.settings = settings;
        this.out = out;
        Disks.delete(settings.output);
        Path work = Files.createDirectories(settings.output.resolve("work"));
        this.nodes = new NodeProcesses(
                work,
                settings.output.resolve("logs"),
                settings.members + (settings.sharded ? ShardDriver.addedMembers() : 0),
                settings.clients,
                settings.applications == 0 ? 0 : settings.applications + 1,
                settings.seed,
                Canary.NONE,
                base);
        if (settings.kinds.stream().anyMatch(Fault.Kind::isLong)) {
            nodes.heap(HEAP_OF_LARGE_VALUES_MEGABYTES);
        }
        this.shards = settings.sharded ? new ShardDriver(nodes, settings.seed, out) : null;
        if (settings.samples) {
            nodes.touchHeap();
        }
        nodes.members().forEach(id -> nodes.set(id, "read-lease", settings.lease.text()));
        nodes.clients().forEach(id -> nodes.set(id, "read-lease-keep-alive", ClientFault.KEEP_ALIVE));
        if (settings.kinds.contains(Fault.Kind.SCALE)) {
            nodes.enableDynamicMembership();
        }
        this.applications = new HibernateApplications(nodes, settings.seed, settings.output.resolve("logs"), work);
        this.judge = new JournalChecker(nodes.journals(), settings.output.resolve("evidence"), base, counts);
    }

    /** Runs it, and writes {@code report.json}, {@code report.md} and {@code timeline.html} to its output. */
    static RunReport of(Settings settings, PrintStream out) throws IOException {
        Commands.check();
        FaultRun run = new FaultRun(settings, out);
        Thread end = new Thread(run::close, "end");
        Runtime.getRuntime().addShutdownHook(end);
        try {
            run.run();
        } finally {
            run.saveEvidence();
            run.close();
            Runtime.getRuntime().removeShutdownHook(end);
        }
        return run.report();
    }

    private void close() {
        applications.close();
        nodes.close();
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - base);
    }

    private void wrong(String kind, String where, String what) {
        anomalies.add(new Anomaly(settings.seed, kind, where, millis(System.nanoTime()), what));
        out.println("  " + kind + " " + where + ": " + what);
    }

    private void run() throws IOException {
        ScheduledExecutorService looking = Executors.newSingleThreadScheduledExecutor();
        try {
            start();
            var _ = looking.scheduleWithFixedDelay(this::recordLeader, 0, 1, TimeUnit.SECONDS);
            inject();
            end();
        } catch (FaultInjector.ViolationException e) {
            wrong("wrong", "", e.getMessage());
            dumpThreads();
        } finally {
            if (shards != null) {
                shards.stop();
            }
            looking.shutdownNow();
            threads.shutdownNow();
            applications.close(); // the history must be complete before it is checked
            nodes.killAll();
            judge.judge(System.nanoTime() + 10 * KeySelector.GENERATION_NANOS);
            takeFindings();
            judgeApplications();
        }
    }

    private void judgeApplications() {
        List<String> stale = applications.stale();
        stale.stream().limit(FINDINGS).forEach(what -> {
            anomalies.add(new Anomaly(settings.seed, "violation", "hibernate", millis(System.nanoTime()), what));
            out.println("  violation hibernate: " + what);
        });
        transactions = applications.transactions(stale.size(), counts);
        if (settings.applications > 0
                && anomalies.isEmpty()
                && (transactions.reads() == 0 || transactions.committed() == 0)) {
            wrong("wrong", "hibernate", "the applications made no progress: " + transactions);
        }
    }

    private void start() throws IOException {
        CompletableFuture<Void> database = CompletableFuture.runAsync(applications::startDatabase, threads);
        startAll(nodes.members());
        database.join();
        applications.start();
        startAll(nodes.clients());
        applications.awaitUp();
        if (shards != null) {
            shards.start();
        }
        callers().forEach(this::load);
        out.println(nodes.members().size() + " members and " + settings.clients + " clients run, and "
                + settings.applications + " applications with Hibernate, seed " + settings.seed + ", read leases: "
                + settings.lease.text());
    }

    /** Returns the processes that run workers. Only clients can use a partitioned cache. */
    private List<String> callers() {
        return settings.sharded ? nodes.clients() : nodes.all();
    }

    private void load(String id) {
        long pause = TimeUnit.SECONDS.toNanos(1) * WORKERS * callers().size() / settings.rate;
        if (settings.sharded) {
            nodes.ask(
                    id,
                    "load " + WORKERS + " " + pause * LEASED_READS_PER_CALL + " " + OperationMix.Profile.PARTITIONED);
            nodes.ask(id, "load " + WORKERS + " " + pause + " " + OperationMix.Profile.LEASED_READS);
        } else {
            nodes.ask(id, "load " + WORKERS + " " + pause + " " + OperationMix.Profile.WITH_BULK);
        }
    }

    /** Requests a thread dump from each process, to diagnose hangs. */
    private void dumpThreads() {
        nodes.all().stream()
                .filter(nodes::isAlive)
                .map(id -> nodes.begin(id, "threads"))
                .toList()
                .forEach(answer -> answer.completeOnTimeout("late", THREADS_SECONDS, TimeUnit.SECONDS)
                        .join());
    }

    private void startAll(List<String> ids) {
        List<CompletableFuture<String>> ups = ids.stream().map(nodes::start).toList();
        for (int i = 0; i < ids.size(); i++) {
            String said = FaultInjector.startResult(ups.get(i));
            if (!said.equals("up")) {
                throw new FaultInjector.ViolationException(ids.get(i) + " did not start: " + said);
            }
        }
    }

    private void recordLeader() {
        NodeProcesses.Leader leader = nodes.leader();
        if (leader != null && leader.term() > lastTerm) {
            lastTerm = leader.term();
            leads.add(new TimelineRenderer.LeaderChange(millis(System.nanoTime()), leader.id()));
        }
    }

    private void inject() throws IOException {
        FaultInjector injector = new FaultInjector(nodes, judge::jump);
        FaultPlan plan =
                new FaultPlan(settings.seed, settings.kinds, settings.longestMillis, settings.longestStopMillis);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(settings.amount.seconds);
        while (System.nanoTime() - end < 0
                && anomalies.isEmpty()
                && !settings.amount.isReached(faults.size(), counts.total().all())) {
            Fault fault = plan.next();
            if (shards == null) {
                alterCaches(fault.number());
            }
            FaultInjector.pause(fault.restMillis());
            Set<String> loaded = new HashSet<>(nodes.sessions());
            long[] began = {System.nanoTime()};
            FaultInjector.Injected injected;
            try {
                FaultInjector.TargetListener told = target -> began[0] = System.nanoTime();
                injected = shards == null ? injector.inject(fault, told) : shards.inject(injector, fault, told);
            } catch (FaultInjector.ViolationException e) {
                throw new FaultInjector.ViolationException(fault + ": " + e.getMessage());
            }
            long recovered = awaitRecovery(fault);
            faults.add(new RunReport.Injected(
                    settings.seed,
                    fault.number(),
                    fault.kind().text(),
                    injected.target(),
                    millis(began[0]),
                    millis(injected.healedNanos()),
                    millis(recovered),
                    injected.note()));
            out.printf(
                    "%4d %-16s %-9s %6d ms, recovered in %5d ms  %s%n",
                    fault.number(),
                    fault.kind().text(),
                    injected.target(),
                    millis(injected.healedNanos()) - millis(began[0]),
                    millis(recovered) - millis(injected.healedNanos()),
                    injected.note());
            loadAgain(loaded);
            applications.requireAlive();
            judge.judge(began[0] - ANSWERED_NANOS);
            takeFindings();
            if (shards == null) {
                destroyOld();
            }
            sample();
        }
    }

    /** Does not wait, so the next fault may interrupt it. */
    private void alterCaches(int number) {
        String id = nodes.all().get(number % nodes.all().size());
        long epoch = KeySelector.epoch(KeySelector.generation(base, System.nanoTime()));
        for (OperationMix.Group group : List.of(OperationMix.Group.JCACHE, OperationMix.Group.BULK)) {
            String cache = group.letter() + "-" + epoch;
            alterations.add(nodes.begin(id, "alter " + cache + " " + (ALTERED_TTL_DAYS + number)));
        }
    }

    /** Starts workers in restarted processes. */
    private void loadAgain(Set<String> loaded) {
        for (String id : callers()) {
            if (!loaded.contains(nodes.session(id))) {
                growths.forget(id);
                load(id);
            }
        }
    }

    /** Waits until every process has served a linearizable read, and returns that time. */
    private long awaitRecovery(Fault fault) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS);
        List<CompletableFuture<String>> answers = nodes.all().stream()
                .map(id -> CompletableFuture.supplyAsync(() -> probe(id, deadline), threads))
                .toList();
        String late = answers.stream()
                .map(CompletableFuture::join)
                .filter(said -> !said.isEmpty())
                .collect(Collectors.joining("; "));
        if (!late.isEmpty()) {
            throw new FaultInjector.ViolationException(
                    "not recovered " + RECOVERY_SECONDS + " s after " + fault + ": " + late);
        }
        return System.nanoTime();
    }

    private String probe(String id, long deadline) {
        String said;
        do {
            said = nodes.isAlive(id) ? nodes.ask(id, "probe") : "ended";
            if (said.equals("ok")) {
                return "";
            }
        } while (System.nanoTime() - deadline < 0 && !said.equals("ended"));
        return id + ": " + said;
    }

    private void takeFindings() {
        judge.findings().stream()
                .skip(anomalies.stream()
                        .filter(each -> !each.kind().equals("wrong"))
                        .count())
                .limit(FINDINGS)
                .toList()
                .forEach(each -> {
                    anomalies.add(
                            new Anomaly(settings.seed, each.kind(), each.group(), millis(each.atNanos()), each.what()));
                    out.println("  " + each.kind() + " " + each.group() + ": " + each.what());
                });
    }

    /** Destroys caches that are no longer used. */
    private void destroyOld() {
        long generation = KeySelector.generation(base, System.nanoTime()) - 2 * KeySelector.GENERATIONS_PER_EPOCH;
        for (long old = destroyedGeneration + 1; old < generation; old++) {
            destroy(OperationMix.Group.MANY.letter() + "-" + old);
            destroyedGeneration = old;
        }
        for (long old = destroyedEpoch + 1; old < KeySelector.epoch(generation); old++) {
            for (OperationMix.Group group : OperationMix.Group.values()) {
                if (group != OperationMix.Group.MANY) {
                    destroy(group.letter() + "-" + old);
                }
            }
            destroyedEpoch = old;
        }
    }

    private void destroy(String cache) {
        nodes.all().forEach(id -> nodes.ask(id, "destroy " + cache));
    }

    private void sample() {
        long now = System.nanoTime();
        if (!settings.samples || now - sampled < SAMPLE_NANOS) {
            return;
        }
        sampled = now;
        for (String id : nodes.all()) {
            String[] values = nodes.ask(id, "sample").split(" ");
            for (int i = 0; i < SAMPLES.size() && values.length == SAMPLES.size(); i++) {
                growths.add(id, SAMPLES.get(i), millis(now) / 1e3, Double.parseDouble(values[i]));
            }
        }
    }

    // Final checks

    private void end() {
        applications.close();
        for (String id : nodes.all()) {
            String said = nodes.ask(id, "stop");
            if (!said.equals("ok")) {
                wrong("wrong", id, "its workers did not stop: " + said);
            }
        }
        if (shards != null) {
            shards.checkFinalState();
        } else {
            checkAlterations();
        }
        nodes.shards().forEach(this::awaitEqual);
        for (String id : nodes.all()) {
            awaitListeners(id);
        }
    }

    /** Some fail, because of a fault or because their cache does not exist yet. */
    private void checkAlterations() {
        List<String> responses =
                alterations.stream().map(each -> each.getNow("late")).toList();
        long done = responses.stream().filter("ok"::equals).count();
        out.println("caches were altered " + done + " times");
        if (done == 0 && faults.size() > nodes.all().size()) {
            wrong("wrong", "alter", "no cache was altered: " + responses);
        }
    }

    private void awaitEqual(List<String> members) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EQUAL_SECONDS);
        List<String> states;
        do {
            states =
                    members.stream().map(id -> nodes.ask(id, "hash")).distinct().toList();
            if (states.size() == 1 && states.get(0).matches("[0-9a-f]+ \\d+")) {
                out.println("all replicas are identical: " + states.get(0) + " entries");
                return;
            }
            FaultInjector.pause(200);
        } while (System.nanoTime() - deadline < 0);
        wrong("wrong", "state", "replicas still differ after " + EQUAL_SECONDS + " s: " + states);
    }

    private void awaitListeners(String id) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS);
        String said;
        do {
            said = nodes.ask(id, "heard");
            if (said.startsWith("ok ")) {
                String[] words = said.split(" ");
                events += Long.parseLong(words[1]);
                gaps += Long.parseLong(words[2]);
                return;
            }
            FaultInjector.pause(200);
        } while (System.nanoTime() - deadline < 0);
        wrong("wrong", "listener of " + id, said);
    }

    private void saveEvidence() throws IOException {
        if (!anomalies.isEmpty()) {
            Path small = Files.createDirectories(settings.output.resolve("evidence"));
            Commands.run("cp", "-r", nodes.disk(nodes.smallDisk()).toString(), small.toString());
        }
    }

    private RunReport report() throws IOException {
        RunReport report = new RunReport(
                List.of(settings.seed),
                settings.repeat + " --seed " + settings.seed,
                nodes.members().size(),
                settings.clients,
                settings.lease.text(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - base) / 1e3,
                faults,
                counts.total(),
                judge.judgedGroups(),
                events,
                gaps,
                transactions,
                Math.max(0, leads.size() - 1),
                nodes.logged("snapshot of the leader"),
                anomalies,
                growths.all());
        Files.writeString(settings.output.resolve("report.json"), report.json());
        Files.writeString(settings.output.resolve("report.md"), report.markdown());
        Files.writeString(settings.output.resolve("timeline.html"), TimelineRenderer.html(report, counts, leads));
        if (shards != null) {
            String summary = shards.summary(faults, base);
            out.println(summary);
            Files.writeString(settings.output.resolve("moves.txt"), summary + "\n");
        }
        if (report.isGood()) {
            Disks.delete(settings.output.resolve("work"));
        }
        return report;
    }
}
