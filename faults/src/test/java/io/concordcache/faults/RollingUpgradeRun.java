package io.concordcache.faults;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests a rolling upgrade from the previous release under load, with rollbacks, leadership transfers and snapshot
 * installations between the releases, and one client of each release. Finalizes the upgrade at the end, and checks all
 * responses. The system properties {@code upgrade.*} give the class paths and the previous version, and select the short form.
 *
 * <p>If this release has a higher feature level than the previous one, finalizing needs all members upgraded and rules
 * out a rollback. Otherwise it changes nothing.
 */
final class RollingUpgradeRun {
    private static final boolean QUICK = Boolean.getBoolean("upgrade.quick");
    private static final int WORKERS = 3;
    private static final int LAG_VALUES = 80;
    private static final int LAG_BYTES = 200_000; // more than three log segments in total
    private static final long RECOVERY_SECONDS = 60;
    private static final long TRANSFER_SECONDS = 60;
    private static final long COMMAND_SECONDS = 60;
    private static final long LEAST_OPERATIONS_PER_SECOND = 20;
    private static final String OLD_CLIENT = "c1";
    private static final String SNAPSHOT_TAKEN = "snapshot of the leader";

    private final String previous = System.getProperty("upgrade.previous");
    private final Map<String, String> commands = new TreeMap<>(Map.of(
            "previous", System.getProperty("upgrade.previous.command"),
            "current", System.getProperty("upgrade.current.command")));
    private final Path output = Path.of(System.getProperty("upgrade.output"));

    private final String previousName = Objects.requireNonNull(System.getProperty("upgrade.previous.version"));

    private final int count;
    private final long millis;
    private final int rate;
    private final long base = System.nanoTime();
    private final OperationCounts counts = new OperationCounts(base);
    private final NodeProcesses nodes;
    private final JournalChecker judge;
    private final List<String> wrong = new ArrayList<>();
    private @Nullable String clusterId;
    private String step = "start";

    /** The feature level of the previous release's new clusters. */
    private int previousLevel;

    private int level;

    private RollingUpgradeRun(int members, long seconds, int rate, long seed) throws IOException {
        this.count = members;
        this.millis = TimeUnit.SECONDS.toMillis(seconds);
        this.rate = rate;
        Disks.delete(output);
        Path work = Files.createDirectories(output.resolve("work"));
        nodes = new NodeProcesses(work, output.resolve("logs"), members, 2, 0, seed, Canary.NONE, base);
        judge = new JournalChecker(nodes.journals(), output.resolve("evidence"), base, counts);
    }

    public static void main(String[] args) throws IOException {
        Map<String, Long> options = new TreeMap<>(
                Map.of("--members", 3L, "--seconds", 8L, "--rate", 600L, "--seed", System.nanoTime() & 0xffffff));
        if (QUICK) {
            options.putAll(Map.of("--seconds", 1L, "--rate", 300L));
        }
        for (int i = 0; i < args.length; i += 2) {
            if (!options.containsKey(args[i]) || i + 1 == args.length || !args[i + 1].matches("[1-9]\\d{0,8}")) {
                System.err.println("faults/upgrade: " + args[i]
                        + " is not an option, or needs a positive number; see faults/upgrade --help");
                System.exit(2);
            }
            options.put(args[i], Long.parseLong(args[i + 1]));
        }
        int code;
        try {
            Commands.check();
            code = new RollingUpgradeRun(
                            options.get("--members").intValue(),
                            options.get("--seconds"),
                            options.get("--rate").intValue(),
                            options.get("--seed"))
                    .run();
        } catch (Commands.MissingException e) {
            System.err.println("faults/upgrade: " + e.getMessage());
            code = 2;
        }
        System.exit(code);
    }

    private int run() throws IOException {
        Thread end = new Thread(nodes::close, "end");
        Runtime.getRuntime().addShutdownHook(end);
        try {
            steps();
        } catch (FaultInjector.ViolationException | IllegalStateException e) {
            wrong(e.getMessage());
        } finally {
            nodes.killAll();
            judge.judge(System.nanoTime() + 10 * KeySelector.GENERATION_NANOS);
            judge.findings().forEach(each -> wrong(each.kind() + " " + each.group() + ": " + each.what()));
            nodes.close();
            Runtime.getRuntime().removeShutdownHook(end);
        }
        RunReport.Operations total = counts.total();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - base);
        if (total.answered() < seconds * LEAST_OPERATIONS_PER_SECOND || judge.judgedGroups() == 0) {
            wrong("too few operations completed");
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %,d operations, %,d of them unknown, in %d s; %d key groups checked%n",
                wrong.isEmpty() ? "passed" : "FAILED",
                total.all(),
                total.unknown(),
                seconds,
                judge.judgedGroups());
        return wrong.isEmpty() ? 0 : 1;
    }

    private void wrong(String what) {
        wrong.add(what);
        System.out.println("  FAILED in '" + step + "': " + what);
    }

    private void steps() throws IOException {
        startPreviousRelease();
        if (!QUICK) {
            commandLines();
        }
        roll();
        checkClusterId();
        if (!QUICK) {
            commandLines();
            rollBackOneMember();
        }
        finalizeUpgrade();
        if (!QUICK) {
            commandLines();
            recoverAtFinalLevel();
        }
        rollBackAfterFinalizing();
        end();
    }

    private boolean raisesLevel() {
        return FeatureLevel.LATEST > previousLevel;
    }

    private void startPreviousRelease() {
        List<String> members = nodes.members();
        for (String id : members) {
            use(id, true);
        }
        use(OLD_CLIENT, true);
        start(members);
        start(nodes.clients());
        previousLevel = await("the feature level", () -> {
            String said = said(members.get(0), "feature-level");
            return said.startsWith("level ") ? Integer.valueOf(said.substring("level ".length())) : null;
        });
        level = previousLevel;
        nodes.all().forEach(this::load);
        step("all members of the previous release, at feature level " + level + "; a client of each release");
        checkClusterId();
    }

    private void roll() throws IOException {
        List<String> members = nodes.members();
        String first = members.get(0);
        String last = members.get(count - 1);
        lead(last);
        lag(first, false);
        step(first + " runs this release, and installed a snapshot from " + last + ", which runs the other release");
        lead(first);
        step(first + " leads members of the previous release");
        checkEarlyFinalize();
        checkReleases(first, last);
        if (QUICK) {
            exchangeBackups();
        } else {
            commandLines();
        }
        lag(last, true);
        step(last + " runs the previous release, and installed a snapshot from " + first
                + ", which runs the other release");
        restart(first, true, false);
        step(first + " was rolled back, with data written by this release");
        restart(first, false, true);
        step(first + " was killed and upgraded again");
        for (String id : members.subList(1, count)) {
            restart(id, false, false);
            step(id + " runs this release");
        }
    }

    private void rollBackOneMember() {
        String first = nodes.members().get(0);
        lead(nodes.members().get(count - 1));
        restart(first, true, false);
        step(first + " is the only member rolled back");
        checkEarlyFinalize();
        lead(first);
        step("and leads members of this release");
        checkEarlyFinalize();
        checkClusterId();
        restart(first, false, false);
        step("all members of this release; a client of each release");
        checkClusterId();
    }

    private void finalizeUpgrade() {
        concord("current", "upgrade", "finalize", "--yes");
        level = FeatureLevel.LATEST;
        step("finalized: feature level " + level);
        awaitLateLoads();
    }

    private void recoverAtFinalLevel() throws IOException {
        String second = nodes.members().get(1);
        String last = nodes.members().get(count - 1);
        lag(last, false);
        lead(last);
        step(last + " installed a snapshot of level " + level + ", and leads");
        restart(second, false, true);
        step(second + " was killed, and has restarted");
    }

    private void rollBackAfterFinalizing() {
        String first = nodes.members().get(0);
        if (raisesLevel()) {
            rollBackTooLate(first);
        } else {
            restart(first, true, false);
            step(first + " was rolled back after finalizing, and serves");
        }
        restart(first, false, true);
        step(first + " runs this release again");
        awaitLateLoads();
        checkClusterId();
    }

    private void checkEarlyFinalize() {
        if (!raisesLevel()) {
            concord("current", "upgrade", "finalize", "--yes");
            return;
        }
        try {
            Commands.run(commandLine("current", "upgrade", "finalize", "--yes"));
            throw new FaultInjector.ViolationException("finalized although a member runs the previous release");
        } catch (IllegalStateException e) {
            String said = e.getMessage().substring(e.getMessage().indexOf(": ") + 2);
            System.out.println("finalize is refused: " + said);
            if (!said.contains("upgrade all members first")) {
                wrong("the refusal does not name the remedy: " + said);
            }
        }
    }

    /** The status names each member's release, also through a member of the previous release. */
    private void checkReleases(String onlyUpgraded, String older) {
        String upgraded =
                ConcordRelease.VERSION + " (" + nodes.member(onlyUpgraded).name() + ")";
        for (String id : List.of(onlyUpgraded, older)) {
            String status = statusAt(id);
            if (!(status.contains(upgraded) && status.contains(previousName + " ("))) {
                wrong("the status at " + id + " lacks '" + upgraded + "' or '" + previousName + "': " + status);
            }
            if (status.replace(upgraded, "").contains(ConcordRelease.VERSION + " (")) {
                wrong("the status at " + id + " names this release for an older member: " + status);
            }
        }
    }

    private String statusAt(String id) {
        List<String> line = commandLine("current", "status");
        line.set(line.indexOf(servers()), nodes.member(id).address());
        return Commands.run(line);
    }

    /** A member of the previous release may refuse to start, or start and fail; it must not serve. */
    private void rollBackTooLate(String id) {
        String unused = nodes.ask(id, "stop");
        nodes.end(id);
        use(id, true);
        String said = FaultInjector.startResult(nodes.start(id));
        System.out.println(id + " was rolled back too late: " + said);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (said.equals("up") && nodes.isAlive(id) && System.nanoTime() - end < 0) {
            if (said(id, "probe").equals("ok") || said(id, "fill 1 1").equals("ok")) {
                throw new FaultInjector.ViolationException(id + " serves at a feature level that its release lacks");
            }
        }
        await(
                "the others write without " + id,
                () -> said(OLD_CLIENT, "fill 1 1").equals("ok") ? "" : null);
    }

    /** Waits until each process refuses a load whose key is removed meanwhile. */
    private void awaitLateLoads() {
        for (String id : nodes.all()) {
            await(
                    "a late load at " + id + " is refused",
                    () -> said(id, "late-load").equals("refused") ? "" : null);
        }
    }

    /** The level never falls, so a process that reports one too high fails this, too. */
    private void awaitLevel() {
        for (String id : nodes.all()) {
            await(
                    id + " reports feature level " + level,
                    () -> said(id, "feature-level").equals("level " + level) ? "" : null);
        }
    }

    private void end() {
        for (String id : nodes.all()) {
            String said = nodes.ask(id, "stop");
            if (!said.equals("ok")) {
                wrong("the workers of " + id + " did not stop: " + said);
            }
        }
        awaitEqual();
        nodes.all()
                .forEach(id ->
                        await("listeners of " + id, () -> said(id, "heard").startsWith("ok ") ? "" : null));
    }

    private void use(String id, boolean ofPrevious) {
        nodes.setClassPath(id, ofPrevious ? previous : null);
    }

    private String said(String id, String command) {
        return nodes.isAlive(id) ? nodes.ask(id, command) : "ended";
    }

    private void start(List<String> ids) {
        List<CompletableFuture<String>> ups = ids.stream().map(nodes::start).toList();
        for (int i = 0; i < ids.size(); i++) {
            String said = FaultInjector.startResult(ups.get(i));
            if (!said.equals("up")) {
                throw new FaultInjector.ViolationException(ids.get(i) + " did not start: " + said);
            }
        }
    }

    private void load(String id) {
        long pause = TimeUnit.SECONDS.toNanos(1) * WORKERS * nodes.all().size() / rate;
        await(
                id + " starts its load",
                () -> said(id, "load " + WORKERS + " " + pause).equals("ok") ? "" : null);
    }

    /** Lets the load go on for a while; all processes must answer. */
    private void step(String name) {
        for (String id : nodes.all()) {
            await(id + " answers", () -> said(id, "probe").equals("ok") ? "" : null);
        }
        long before = counts.total().answered();
        FaultInjector.pause(millis);
        judge.judge(System.nanoTime() - TimeUnit.SECONDS.toNanos(10));
        step = name;
        System.out.printf(
                Locale.ROOT,
                "%4d s  %,7d operations  %s%n",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - base),
                counts.total().answered() - before,
                name);
        if (!judge.findings().isEmpty()) {
            throw new FaultInjector.ViolationException("the history check failed");
        }
        awaitLevel();
    }

    private <T> T await(String what, Supplier<@Nullable T> asked) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS);
        do {
            T answer = asked.get();
            if (answer != null) {
                return answer;
            }
            FaultInjector.pause(100);
        } while (System.nanoTime() - deadline < 0);
        throw new FaultInjector.ViolationException("timed out after " + RECOVERY_SECONDS + " s: " + what);
    }

    private void lead(String id) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TRANSFER_SECONDS);
        do {
            nodes.ask(OLD_CLIENT, "transfer " + nodes.member(id).id());
            NodeProcesses.Leader leader = nodes.leader();
            if (leader != null && leader.id().equals(id)) {
                return;
            }
        } while (System.nanoTime() - deadline < 0);
        throw new FaultInjector.ViolationException(id + " did not become leader");
    }

    private void restart(String id, boolean toPrevious, boolean kill) {
        if (kill) {
            nodes.kill(id);
        } else {
            String unused = nodes.ask(id, "stop");
            nodes.end(id);
        }
        use(id, toPrevious);
        start(List.of(id));
        load(id);
    }

    /** Stops a member until it needs a snapshot, then restarts it with the given release. */
    private void lag(String id, boolean toPrevious) throws IOException {
        int before = nodes.logged(SNAPSHOT_TAKEN);
        String unused = nodes.ask(id, "stop");
        nodes.end(id);
        String other = nodes.membersBut(id).get(0);
        await(
                "a longer log",
                () -> said(other, "fill " + LAG_VALUES + " " + LAG_BYTES).equals("ok") ? "" : null);
        for (String member : nodes.membersBut(id)) {
            nodes.ask(member, "snapshot " + nodes.member(member).id());
        }
        use(id, toPrevious);
        start(List.of(id));
        load(id);
        await(id + " answers", () -> said(id, "probe").equals("ok") ? "" : null);
        if (nodes.logged(SNAPSHOT_TAKEN) == before) {
            wrong(id + " installed no snapshot from the leader");
        }
    }

    /** All members must report one id throughout the run. */
    private void checkClusterId() {
        List<String> members = nodes.members();
        String found = await(members + " have one cluster id", () -> {
            List<String> answers = members.stream()
                    .map(id -> said(id, "cluster-id"))
                    .distinct()
                    .toList();
            return answers.size() == 1 && answers.get(0).matches("id (?!null$).+") ? answers.get(0) : null;
        });
        System.out.println(members + " have the cluster " + found);
        if (clusterId == null) {
            clusterId = found;
        } else if (!found.equals(clusterId)) {
            wrong("the cluster " + clusterId + " changed to " + found);
        }
    }

    private void awaitEqual() {
        String state = await("all replicas are identical", () -> {
            List<String> states = nodes.members().stream()
                    .map(id -> said(id, "hash"))
                    .distinct()
                    .toList();
            return states.size() == 1 && states.get(0).matches("[0-9a-f]+ \\d+") ? states.get(0) : null;
        });
        System.out.println("all replicas are identical: " + state + " entries");
    }

    /** Checks that each release's CLI works against the cluster in its current state. */
    private void commandLines() {
        String cache = "commands-" + System.nanoTime();
        Map<String, String> backups = new TreeMap<>();
        commands.keySet().forEach(release -> {
            String backup = output.resolve(cache + release + ".backup").toString();
            backups.put(release, backup);
            concord(release, "status");
            concord(release, "cache", "create", cache + release);
            concord(release, "put", cache + release, "key", release);
            String found = concord(release, "get", cache + release, "key");
            if (!found.contains(release)) {
                wrong("the " + release + " release's CLI returned " + found);
            }
            concord(release, "cache", "list");
            concord(release, "snapshot");
            concord(release, "backup", backup);
            concord(release, "cache", "destroy", cache + release, "--yes");
        });
        backups.values().forEach(backup -> commands.keySet().forEach(release -> checkBackup(release, backup, cache)));
    }

    /** The short form of {@link #commandLines}: each CLI takes a backup, which the other one reads. */
    private void exchangeBackups() {
        Map.of("previous", "current", "current", "previous").forEach((writer, reader) -> {
            String backup = output.resolve(writer + ".backup").toString();
            concord(writer, "backup", backup);
            checkBackup(reader, backup, "fill");
        });
    }

    private void checkBackup(String release, String backup, String cache) {
        if (!concord(release, "restore", backup, "--check").contains(cache)) {
            wrong("the " + release + " release's CLI did not find the caches in " + backup);
        }
    }

    private String concord(String release, String... words) {
        try {
            return Commands.run(commandLine(release, words));
        } catch (IllegalStateException e) {
            wrong("the " + release + " release's CLI failed: " + e.getMessage());
            return "";
        }
    }

    private List<String> commandLine(String release, String... words) {
        List<String> line = new ArrayList<>(nodes.network().in(nodes.host(OLD_CLIENT)));
        line.addAll(List.of(
                "nice", "-n", "-10")); // on a saturated machine the starts of these JVMs would take most of the run
        line.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                commands.get(release),
                "io.concordcache.server.Main"));
        line.addAll(List.of(words));
        line.addAll(List.of("--servers", servers(), "--timeout", COMMAND_SECONDS + "s"));
        return line;
    }

    private String servers() {
        return String.join(
                ",",
                nodes.members().stream().map(id -> nodes.member(id).address()).toList());
    }
}
