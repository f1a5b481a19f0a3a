package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * One seeded run of operator actions on shards, with real rounds, announcements and state machines: additions, removals and repairs,
 * recoveries, old or empty directories, new addresses and full targets. Any of them may interrupt a round.
 */
final class ShardOperatorSimulation {
    private static final int EVENTS = 120;
    private static final int MAX_ROUNDS_TO_CONVERGE = 150;

    /** Longer than the clocks differ. */
    private static final long RESTART_MILLIS = 10_000;

    final SimulatedCluster cluster;
    private final SimulatedNetwork network;
    private final List<AcknowledgedWrites> caches = new ArrayList<>();

    /** Earlier states of each shard's log, oldest first: backups of its directories, or lagging members. */
    private final Map<String, List<SimulatedShard.Directories>> history = new TreeMap<>();

    private int eventsLeft = EVENTS;
    private int runningRounds;

    /** @param trace receives a line per event; may be null */
    ShardOperatorSimulation(long seed, BrokenRule broken, List<String> trace) {
        cluster = new SimulatedCluster(new Random(seed * 0x9e3779b97f4a7c15L), broken, trace);
        cluster.onCheck = () -> caches.forEach(AcknowledgedWrites::check);
        cluster.shards.get(2).isInMemory = cluster.chance(30);
        cluster.shards.forEach(shard -> history.put(shard.name, new ArrayList<>()));
        network = new SimulatedNetwork(cluster, this::beforeCall);
    }

    void run() {
        change(now -> TopologyChanges.allowClockSkew(now, true));
        cluster.apply(
                cluster.home(),
                new RecoveryStep.Enroll(
                        0,
                        cluster.topology(),
                        ShardRegistry.NONE.withGroups(
                                Map.of(Topology.HOME, cluster.home().describe().group()))));
        createCache();
        remember(cluster.home());
        add(cluster.shards.get(1));
        network.faultPercent = cluster.random.nextInt(4);
        while (eventsLeft > 0) {
            event();
        }
        network.faultPercent = 0;
        cluster.shards.forEach(shard -> {
            shard.isDown = false;
            shard.isFull = false;
        });
        converge();
        caches.forEach(AcknowledgedWrites::checkAllServed);
    }

    private void createCache() {
        AcknowledgedWrites cache = new AcknowledgedWrites(cluster, "cache" + caches.size());
        caches.add(cache);
        cluster.keys.forEach(cache::write);
    }

    private void event() {
        eventsLeft--;
        SimulatedShard shard = cluster.any(cluster.shards);
        int choice = cluster.random.nextInt(100);
        if (choice < 55) {
            round();
        } else if (choice < 67) {
            cluster.shards.forEach(this::announce);
        } else if (choice < 82) {
            operate(cluster.shards.get(1 + cluster.random.nextInt(cluster.shards.size() - 1)));
        } else if (choice < 88) {
            rollBack(shard);
        } else if (choice < 94) {
            cluster.shards.forEach(each -> each.isDown = false);
            shard.isDown = !shard.equals(cluster.home()) && cluster.chance(50);
        } else if (choice < 97) {
            cluster.shards.forEach(each -> each.isFull = false);
            shard.isFull = cluster.chance(40);
            cluster.count("full shards", shard.isFull ? 1 : 0);
        } else if (caches.size() < 2) {
            createCache();
        }
    }

    private void beforeCall() {
        cluster.advanceClocks(cluster.random.nextInt(5));
        if (eventsLeft <= 0) {
            return;
        }
        if (cluster.chance(20)) {
            cluster.any(caches).write(cluster.any(cluster.keys));
        }
        if (cluster.chance(4)) {
            remember(cluster.any(cluster.shards));
        }
        if (cluster.chance(3)) {
            network.deliverLate();
        }
        if (runningRounds <= 2 && cluster.chance(2)) {
            cluster.log(() -> "a coordinator pauses");
            for (int i = cluster.random.nextInt(8); i >= 0 && eventsLeft > 0; i--) {
                event();
            }
            cluster.log(() -> "a coordinator resumes");
        }
    }

    private void remember(SimulatedShard shard) {
        cluster.log(() -> shard.name + " is copied at " + shard.state().lastStamp());
        history.get(shard.name).add(shard.copyDirectories());
    }

    private RebalanceRound.Result round() {
        MoveLimits limits =
                new MoveLimits(eventsLeft > 0 && cluster.chance(40) ? cluster.random.nextInt(800) : 1 << 20, 2_000);
        runningRounds++;
        try {
            RebalanceRound.Result result = new RebalanceRound(
                            network.newPort(), limits, topology -> true, home -> !awaitsAnnouncement())
                    .run();
            cluster.log(result::toString);
            cluster.report(result.problem());
            return result;
        } catch (SimulatedNetwork.CoordinatorCrash e) {
            return new RebalanceRound.Result(RebalanceRound.Progress.NONE, "crashed");
        } finally {
            runningRounds--;
        }
    }

    /** The protocol's one assumption: a shard that neither the home shard nor any that it lists knows announces itself within the grace period. */
    private boolean awaitsAnnouncement() {
        Set<Long> known =
                new TreeSet<>(cluster.home().state().shards().registry().removed());
        for (SimulatedShard shard : cluster.shards) {
            if (listed(shard) != null) {
                shard.identity().topology().shards().forEach(each -> known.add(each.id()));
            }
        }
        return cluster.shards.stream()
                .anyMatch(shard ->
                        isEnrolled(shard) && !known.contains(shard.identity().shardId()));
    }

    private Topology.Shard listed(SimulatedShard shard) {
        return cluster.topology().shard(shard.identity().shardId());
    }

    private static boolean isEnrolled(SimulatedShard shard) {
        return shard.state().shards().registry().isEnrolled();
    }

    private void announce(SimulatedShard shard) {
        if (shard.isDown || !shard.identity().isDataShard() || cluster.broken == BrokenRule.SHARDS_ANNOUNCE) {
            return;
        }
        AnnouncementPolicy.Decision decision =
                AnnouncementPolicy.announce(shard.describe(), cluster.home().describe(), known -> false);
        if (decision.step() != null) {
            cluster.count("announcements", 1);
            cluster.apply(cluster.home(), decision.step());
        } else if (decision.isRemoved()) {
            cluster.apply(shard, new RecoveryStep.Suspend());
        } else if (decision.problem().contains("shards add")) {
            change(now -> TopologyChanges.relocate(now, listed(shard), List.of(shard.address)));
        }
    }

    private void operate(SimulatedShard shard) {
        int choice = cluster.random.nextInt(100);
        if (cluster.topology().shard(shard.name) == null || choice < 10) {
            add(shard);
        } else if (choice < 35) {
            change(now -> TopologyChanges.remove(now, shard.name));
        } else if (choice < 65) {
            change(TopologyChanges::repair);
        } else if (choice < 85) {
            cluster.count("new addresses", 1);
            shard.address = shard.name + ":" + eventsLeft;
            restart(shard, shard.copyDirectories());
        } else {
            erase(shard);
            if (choice < 92) {
                change(now -> TopologyChanges.abandon(now, shard.name));
            }
        }
    }

    /** With the checks of {@code ShardAddition}. */
    private void add(SimulatedShard shard) {
        if (cluster.home()
                .state()
                .shards()
                .registry()
                .removed()
                .contains(shard.identity().shardId())) {
            cluster.log(() -> shard.name + " was removed, and is emptied as advised");
            startEmpty(shard);
        }
        if (!cluster.home().describe().isSuspended()
                && (!shard.identity().isDataShard() || cluster.topology().shard(shard.name) != null)) {
            change(now -> TopologyChanges.add(now, shard.name, List.of(shard.address)));
        }
    }

    private void erase(SimulatedShard shard) {
        cluster.log(() -> shard.name + " loses its data");
        cluster.count("lost shards", 1);
        caches.forEach(cache -> cache.mayLose(shard));
        startEmpty(shard);
    }

    private void startEmpty(SimulatedShard shard) {
        cluster.advanceClocks(RESTART_MILLIS);
        history.get(shard.name).clear();
        shard.startEmpty();
        network.disconnect(shard);
    }

    /** A recovery returns to a recent state, and old directories to any. */
    private void rollBack(SimulatedShard shard) {
        List<SimulatedShard.Directories> states = history.get(shard.name);
        if (!states.isEmpty()) {
            boolean isRecovery = cluster.chance(50);
            int index = isRecovery ? states.size() - 1 : cluster.random.nextInt(states.size());
            cluster.count(isRecovery ? "recoveries" : "old directories", 1);
            caches.forEach(cache -> cache.mayLose(shard));
            states.subList(index + 1, states.size()).clear();
            restart(shard, states.get(index));
        }
    }

    private void restart(SimulatedShard shard, SimulatedShard.Directories directories) {
        cluster.log(() -> shard.name + " restarts at " + shard.address + " from " + directories.stamp());
        cluster.advanceClocks(RESTART_MILLIS);
        shard.startFrom(directories);
        if (isEnrolled(shard) && cluster.broken != BrokenRule.RESTART_SUSPENDS) {
            cluster.apply(shard, new RecoveryStep.Suspend());
        }
        cluster.check();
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

    /** The operator follows the advice, and declares a shard lost if no servers have its data. */
    private void converge() {
        String problem = "";
        for (int i = 0; i < MAX_ROUNDS_TO_CONVERGE; i++) {
            cluster.shards.forEach(this::announce);
            RebalanceRound.Result result = round();
            problem = result.problem();
            if (result.progress() != RebalanceRound.Progress.NONE) {
                continue;
            }
            if (problem.isEmpty() && !cluster.home().describe().isSuspended()) {
                return;
            }
            if (problem.contains("shards repair")) {
                change(TopologyChanges::repair);
            }
            for (Topology.Shard shard : cluster.topology().shards()) {
                if (cluster.shards.stream()
                        .noneMatch(each -> isEnrolled(each) && each.identity().shardId() == shard.id())) {
                    change(now -> TopologyChanges.abandon(now, shard.name()));
                }
            }
        }
        String last = problem;
        Violation.check(false, Violation.Kind.CONVERGENCE, () -> "no progress: " + last);
    }
}
