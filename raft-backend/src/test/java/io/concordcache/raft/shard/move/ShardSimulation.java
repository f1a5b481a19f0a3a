package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.plan.SlotPlacement;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * One seeded, single-threaded run of the move protocol: real rounds and state machines under random faults, operator actions and client
 * operations, followed by a phase without faults in which the cluster must converge. Coordinators overlap by running rounds inside
 * another round's call.
 */
final class ShardSimulation {
    private static final int EVENTS = 100;
    private static final int MAX_NESTED_ROUNDS = 2;
    private static final int MAX_ROUNDS_TO_CONVERGE = 100;

    final SimulatedCluster cluster;
    private final SimulatedClients clients;
    private final SimulatedNetwork network;
    private final boolean losesLogs;
    private int eventsLeft = EVENTS;
    private int runningRounds;
    private boolean hasFaults = true;

    /** @param trace receives a line per event; may be null */
    ShardSimulation(long seed, BrokenRule broken, List<String> trace) {
        cluster = new SimulatedCluster(new Random(seed * 0x9e3779b97f4a7c15L), broken, trace);
        clients = new SimulatedClients(cluster);
        network = new SimulatedNetwork(cluster, this::beforeCall);
        network.faultPercent = 1 + cluster.random.nextInt(5);
        losesLogs = cluster.chance(40);
    }

    void run() {
        cluster.createCache();
        for (int i = 0; i < 40; i++) {
            clients.step();
        }
        change(now -> now.next(now.shards()));
        add(cluster.shards.get(1));
        while (eventsLeft > 0) {
            event();
        }
        stopFaults();
        converge();
        checkThatOnlyOneShareMoves();
        network.replayOldSteps();
        checkThatAllExpiriesAreReported();
        checkThatAllMemoryIsFreed();
    }

    private void event() {
        eventsLeft--;
        SimulatedShard shard = cluster.any(cluster.shards);
        int choice = cluster.random.nextInt(100);
        if (choice < 50) {
            round();
        } else if (choice < 60) {
            for (int i = 0; i < 5; i++) {
                clients.step();
            }
        } else if (choice < 73) {
            operate(cluster.shards.get(1 + cluster.random.nextInt(cluster.shards.size() - 1)));
        } else if (choice < 80) {
            cluster.shards.forEach(each -> each.isDown = false);
            shard.isDown = cluster.chance(shard.equals(cluster.home()) ? 10 : 50);
        } else if (choice < 84) {
            cluster.shards.forEach(each -> each.isFull = false);
            shard.isFull = cluster.chance(40);
        } else if (choice < 87) {
            replaceCache();
        } else if (choice < 93) {
            shard.openView();
        } else {
            network.deliverLate();
        }
    }

    private void beforeCall() {
        cluster.advanceClocks(cluster.random.nextInt(5));
        if (!hasFaults) {
            return;
        }
        int scale = cluster.isMoving() ? 4 : 1;
        if (cluster.chance(scale)) {
            cluster.advanceClocks(2_500); // beyond the timeout of a freeze
        }
        while (cluster.chance(12 * scale)) {
            clients.step();
        }
        if (cluster.chance(2 * scale)) {
            network.deliverLate();
        }
        if (cluster.chance(scale)) {
            SimulatedShard shard = cluster.any(cluster.shards);
            cluster.log(() -> shard.name + " restores a snapshot");
            shard.restore();
            cluster.check();
        }
        if (runningRounds <= MAX_NESTED_ROUNDS && cluster.chance(2)) {
            pause();
        }
    }

    /** Suspends the calling coordinator while anything else happens. */
    private void pause() {
        cluster.log(() -> "a coordinator pauses");
        if (cluster.chance(15)) {
            replaceCache();
        }
        for (int i = cluster.random.nextInt(12); i >= 0 && eventsLeft > 0; i--) {
            event();
        }
        cluster.log(() -> "a coordinator resumes");
    }

    private RebalanceRound.Result round() {
        MoveLimits limits =
                new MoveLimits(hasFaults && cluster.chance(50) ? cluster.random.nextInt(800) : 1 << 20, 2_000);
        cluster.count(runningRounds == 0 ? "rounds" : "overlapping rounds", 1);
        runningRounds++;
        try {
            RebalanceRound.Result result = new RebalanceRound(network.newPort(), limits, topology -> true).run();
            cluster.log(result::toString);
            cluster.report(result.problem());
            return result;
        } catch (SimulatedNetwork.CoordinatorCrash e) {
            cluster.log(() -> "a coordinator crashes");
            return new RebalanceRound.Result(RebalanceRound.Progress.NONE, "crashed");
        } finally {
            runningRounds--;
        }
    }

    private void replaceCache() {
        if (cluster.caches.size() > 1) {
            cluster.destroyCache(cluster.any(cluster.caches));
        }
        cluster.createCache();
    }

    private void operate(SimulatedShard shard) {
        Topology.Shard known = cluster.topology().shard(shard.name);
        int choice = cluster.random.nextInt(100);
        if (known == null || choice < 20) {
            add(shard);
        } else if (choice < 50) {
            change(now -> TopologyChanges.remove(now, shard.name));
        } else if (choice < 65) {
            change(now -> TopologyChanges.allowClockSkew(now, true));
        } else if (choice < 72) {
            change(TopologyChanges::repair);
        } else if (losesLogs) {
            cluster.loseLog(shard);
            disconnect(shard);
            if (cluster.chance(50)) {
                change(now -> TopologyChanges.abandon(now, shard.name));
            } else if (cluster.chance(70)) {
                change(TopologyChanges::repair);
            }
        }
    }

    private void disconnect(SimulatedShard shard) {
        network.disconnect(shard);
        clients.disconnect();
    }

    private void add(SimulatedShard shard) {
        if (cluster.topology().shard(shard.name) == null && shard.identity().isDataShard()) {
            cluster.log(() -> shard.name + " starts empty, because it was removed while it was down");
            shard.startEmpty();
            disconnect(shard);
        }
        change(now -> TopologyChanges.add(now, shard.name, List.of(shard.name + ":7000")));
    }

    private void change(UnaryOperator<Topology> decide) {
        try {
            Topology next = decide.apply(cluster.topology());
            if (!next.equals(cluster.topology())) {
                cluster.apply(cluster.home(), new ShardCommand.SetTopology(next));
            }
        } catch (RequestRejectedException e) {
            cluster.count("refused changes", 1);
        }
    }

    private void stopFaults() {
        hasFaults = false;
        network.faultPercent = 0;
        for (SimulatedShard shard : cluster.shards) {
            shard.isDown = false;
            shard.isFull = false;
        }
    }

    /** Runs rounds until there is nothing to do, with an operator who follows the advice in each reported problem. */
    private void converge() {
        RebalanceRound.Result result = round();
        for (int i = 0;
                result.progress() != RebalanceRound.Progress.NONE
                        || !result.problem().isEmpty();
                i++) {
            String problem = result.problem();
            Violation.check(i < MAX_ROUNDS_TO_CONVERGE, Violation.Kind.CONVERGENCE, () -> "no progress: " + problem);
            if (problem.contains("shards repair")) {
                change(TopologyChanges::repair);
            } else if (problem.contains("--allow-clock-skew")) {
                change(now -> TopologyChanges.allowClockSkew(now, true));
            }
            clients.step();
            result = round();
        }
        Map<Long, ShardState> states = new TreeMap<>();
        cluster.topology()
                .shards()
                .forEach(shard -> states.put(shard.id(), cluster.find(shard).describe()));
        ClusterView view = ClusterView.of(states);
        Violation.check(
                view.topology().isSettled() && view.isBalanced(), Violation.Kind.CONVERGENCE, () -> "idle in " + view);
    }

    private void checkThatOnlyOneShareMoves() {
        SimulatedShard shard = cluster.shards.get(1);
        Topology withShard = cluster.topology();
        if (withShard.shard(shard.name) == null) {
            add(shard);
            withShard = cluster.topology();
        } else {
            change(now -> TopologyChanges.remove(now, shard.name));
        }
        long share = new SlotPlacement(withShard)
                .shareOf(withShard.shard(shard.name).id())
                .size();
        long before = cluster.counts.getOrDefault("released slots", 0L);
        converge();
        long moved = cluster.counts.getOrDefault("released slots", 0L) - before;
        Violation.check(
                moved == share * cluster.caches.size(),
                Violation.Kind.CONVERGENCE,
                () -> moved + " slots moved for a share of " + share);
    }

    private void checkThatAllExpiriesAreReported() {
        cluster.advanceClocks(60_000);
        cluster.shards.forEach(shard -> cluster.apply(shard, new ControlCommand.Tick()));
        for (CacheModel cache : cluster.caches) {
            for (CacheModel.KeyState state : cache.keys.values()) {
                Violation.check(
                        state.entry == null || state.entry.expiresAtMillis() == Expiry.NEVER,
                        Violation.Kind.EXPIRY,
                        () -> "the expiry of " + state.key + " was not reported");
            }
        }
    }

    private void checkThatAllMemoryIsFreed() {
        List.copyOf(cluster.caches).forEach(cluster::destroyCache);
        while (round().progress() != RebalanceRound.Progress.NONE) {
            // each round deletes partitions of the destroyed caches
        }
        cluster.shards.forEach(SimulatedShard::closeView);
        for (Topology.Shard shard : cluster.topology().shards()) {
            Footprint footprint = cluster.find(shard).state().footprint();
            List<Long> left = List.of(
                    footprint.totalBytes() - footprint.historyBytes() - footprint.sessionBytes(),
                    footprint.surplusBytes(),
                    footprint.payloadBytes(),
                    footprint.entries());
            Violation.check(
                    left.stream().allMatch(amount -> amount == 0),
                    Violation.Kind.FOOTPRINT,
                    () -> shard.name() + " still counts " + left);
        }
    }
}
