package io.concordcache.faults;

import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Adds and removes shards continuously on its own thread, and times the faults of a {@link FaultRun} to hit the moves. */
final class ShardDriver {
    static final List<Fault.Kind> KINDS = List.of(
            Fault.Kind.KILL_COORDINATOR,
            Fault.Kind.KILL_LEADER,
            Fault.Kind.KILL_FOLLOWER,
            Fault.Kind.KILL_CLIENT,
            Fault.Kind.STOP_COORDINATOR,
            Fault.Kind.STOP_LEADER,
            Fault.Kind.STOP_FOLLOWER,
            Fault.Kind.CUT_LEADER,
            Fault.Kind.CUT_FOLLOWER,
            Fault.Kind.CUT_OUT,
            Fault.Kind.CUT_SHARD,
            Fault.Kind.CUT_CLIENT,
            Fault.Kind.CUT_CLIENT_SHARD);

    /** The sizes of the shards other than the home shard. */
    private static final List<Integer> SIZES = List.of(3, 1);

    private static final List<String> STEPS = List.of("Freeze", "Import", "Release", "Activate");
    private static final long STEP_MILLIS = 12_000;
    /** Added to the rest between faults, since most faults stall all callers. */
    private static final long REST_MILLIS = 2_000;

    private static final long POLL_MILLIS = 250;
    private static final long ANSWER_SECONDS = 10;
    private static final long CONVERGE_SECONDS = 90;
    /** One in this many changes is reversed while it is in progress. */
    private static final int REVERSALS = 5;

    private static final long REVERSE_AFTER_MILLIS = 4_000;
    private static final int NONE = -1;

    private final NodeProcesses nodes;
    private final Random random;
    private final PrintStream out;
    private final Thread thread = new Thread(this::changeShards, "shard-driver");
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private volatile boolean stopped;
    /** The index of the shard that is being added or removed. */
    private volatile int changing = 1;
    /** The index of a shard that missed its removal, and so must be emptied before it is added again. */
    private volatile int stale = NONE;

    private int faultsInMoves;

    ShardDriver(NodeProcesses nodes, long seed, PrintStream out) {
        this.nodes = nodes;
        this.random = new Random(seed);
        this.out = out;
        nodes.splitIntoShards(SIZES);
        thread.setDaemon(true);
    }

    static int addedMembers() {
        return SIZES.stream().mapToInt(size -> size).sum();
    }

    /** Creates the caches, and begins to change the shards. */
    void start() {
        awaitAnswer("create-partitioned", "ok");
        thread.start();
    }

    void stop() {
        stopped = true;
    }

    /** Sends a command to the clients in turn, since one may be down or partitioned. */
    private String ask(String command) {
        String client =
                nodes.clients().get(requests.incrementAndGet() % nodes.clients().size());
        return Child.await(nodes.begin(client, command), ANSWER_SECONDS);
    }

    private void awaitAnswer(String command, String prefix) {
        String[] said = {""};
        try {
            FaultInjector.await(command, CONVERGE_SECONDS, () -> {
                said[0] = ask(command);
                if (said[0].startsWith("wrong")) {
                    throw new FaultInjector.ViolationException(command);
                }
                return said[0].startsWith(prefix) ? said[0] : null;
            });
        } catch (FaultInjector.ViolationException e) {
            throw new FaultInjector.ViolationException(e.getMessage() + "; the response was: " + said[0]);
        }
    }

    private static String name(int shard) {
        return "shard" + shard;
    }

    private void changeShards() {
        while (!stopped) {
            String[] words = ask("shards").split(" ");
            if (words[0].equals("balanced") && stale == NONE) {
                List<String> present = List.of(words[1].split(","));
                int shard = 1 + random.nextInt(SIZES.size());
                boolean adds = !present.contains(name(shard));
                if (adds || present.size() > 2) { // keeps one added shard
                    change(shard, adds);
                    if (random.nextInt(REVERSALS) == 0) {
                        FaultInjector.pause(REVERSE_AFTER_MILLIS);
                        change(shard, !adds);
                    }
                }
            }
            FaultInjector.pause(POLL_MILLIS);
        }
    }

    private void change(int shard, boolean adds) {
        if (stopped) {
            return;
        }
        changing = shard;
        String servers = nodes.shards().get(shard).stream()
                .map(id -> nodes.member(id).toString())
                .collect(Collectors.joining(","));
        String said = ask(adds ? "add-shard " + name(shard) + " " + servers : "remove-shard " + name(shard));
        out.println("     " + (adds ? "add " : "remove ") + name(shard) + ": " + said);
        if (said.equals("ok")) {
            changes.incrementAndGet();
        } else if (said.contains("removed from this cluster while they were down")) {
            stale = shard;
        }
    }

    /** Follows the advice of the refusal. It runs between faults, because it restarts processes. */
    private void emptyStaleShard(FaultInjector injector) throws IOException {
        if (stale != NONE) {
            List<String> members = nodes.shards().get(stale);
            members.forEach(nodes::kill);
            for (String id : members) {
                Disks.delete(nodes.data(id));
            }
            injector.restart(members);
            stale = NONE;
        }
    }

    /** Injects a fault right after a step of a move, or without one if no move happens in time. */
    FaultInjector.Injected inject(FaultInjector injector, Fault fault, FaultInjector.TargetListener told)
            throws IOException {
        emptyStaleShard(injector);
        FaultInjector.pause(REST_MILLIS);
        Random choices = new Random(fault.at());
        String target = target(fault, choices);
        String step = STEPS.get(choices.nextInt(STEPS.size()));
        boolean isInMove = awaitStep(step);
        faultsInMoves += isInMove ? 1 : 0;
        told.begins(target);
        FaultInjector.Injected injected = injector.inject(fault, target);
        return new FaultInjector.Injected(injected.target(), injected.healedNanos(), isInMove ? "after " + step : "");
    }

    /** Prefers the shard that is being added or removed, which takes part in every move. */
    private String target(Fault fault, Random choices) {
        if (fault.kind().target() == Fault.Target.CLIENT) {
            return nodes.clients().get(fault.at() % nodes.clients().size());
        }
        int drawn = choices.nextInt(2 * nodes.shards().size());
        boolean isCoordinator =
                fault.kind() == Fault.Kind.KILL_COORDINATOR || fault.kind() == Fault.Kind.STOP_COORDINATOR;
        List<String> chosen =
                nodes.shards().get(isCoordinator ? 0 : drawn < nodes.shards().size() ? drawn : changing);
        boolean isFollower = fault.kind().target() == Fault.Target.FOLLOWER;
        List<String> shard = isFollower && chosen.size() == 1 ? nodes.shards().get(1) : chosen;
        String leader = FaultInjector.await("a leader of " + shard, CONVERGE_SECONDS, () -> nodes.leaderKnownTo(shard))
                .id();
        return isFollower
                ? shard.get((shard.indexOf(leader) + 1 + choices.nextInt(shard.size() - 1)) % shard.size())
                : leader;
    }

    private boolean awaitStep(String step) {
        CompletableFuture<String> first = new CompletableFuture<>();
        for (String id : nodes.shards().get(0)) {
            var _ = nodes.begin(id, "await-step " + step + " " + STEP_MILLIS).thenAccept(first::complete);
        }
        return Child.await(first, TimeUnit.MILLISECONDS.toSeconds(STEP_MILLIS) + 1)
                .equals("ok");
    }

    /** Checks that the last change completes, with one owner for each slot, and that no client misses any ballast. */
    void checkFinalState() {
        stop();
        FaultInjector.await("the shard driver stops", CONVERGE_SECONDS, () -> thread.isAlive() ? null : thread);
        awaitAnswer("shards", "balanced");
        nodes.clients().forEach(unused -> awaitAnswer("check-ballast", "ok"));
        out.println("the shards are balanced, and the ballast is intact");
    }

    String summary(List<RunReport.Injected> faults, long baseNanos) throws IOException {
        List<Long> moves = MoveRecorder.read(nodes.journals());
        long duringFaults = moves.stream()
                .map(nanos -> TimeUnit.NANOSECONDS.toMillis(nanos - baseNanos))
                .filter(at ->
                        faults.stream().anyMatch(fault -> fault.beganMillis() <= at && at <= fault.recoveredMillis()))
                .count();
        return String.format(
                Locale.ROOT,
                "%d additions and removals of shards, %d slot moves (%d during a fault or its recovery), %d faults began inside a move",
                changes.get(),
                moves.size(),
                duringFaults,
                faultsInMoves);
    }
}
