package io.concordcache.raft.membership;

import io.concordcache.raft.membership.Violation.Kind;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates an operator's actions on a cluster in a seeded order: stop, kill, pause, lost disk, new or reused address,
 * stale or partial seed list, partition, scale up, down and to zero, recover. The members decide with the product's
 * code.
 *
 * <p>Routine procedures on a healthy cluster must succeed without a command. At the end the operator starts the members
 * and does only what they advise; then all must be ready.
 */
final class MembershipSimulation {
    private static final Duration AWAY = Duration.ofSeconds(3);
    private static final int MAX_HOSTS = 5;

    /** In ticks of {@link MembershipDecider#INTERVAL}. */
    private static final int PATIENCE = 44;

    /** The assumptions that {@code lost-majority: start-empty} relies on. */
    enum BrokenPromise {
        NONE,
        TWO_INSTANCES_OF_A_NAME,
        LOST_DIRECTORY_RETURNS
    }

    final SimulatedCluster cluster;

    private final BrokenPromise broken;
    private final Random random;
    private final SimulatedNetwork network;
    private final List<SimulatedHost> hosts;
    private final int voters;
    private final LostMajorityPolicy lostMajority;
    private final List<Member> seeds = new ArrayList<>();
    private final Map<SimulatedHost, SimulatedDirectory> lostDirectories = new HashMap<>();
    private int lastPort;

    /** @param trace receives each event; null for none */
    MembershipSimulation(long seed, SimulatedPolicies rules, BrokenPromise broken, List<String> trace) {
        this.broken = broken;
        random = new Random(new Random(seed).nextLong());
        network = new SimulatedNetwork(random, rules, trace);
        cluster = new SimulatedCluster(network, random.nextInt(5) < 3);
        hosts = cluster.hosts;
        int kind = broken == BrokenPromise.NONE ? random.nextInt(10) : 0;
        lostMajority = kind < 2 ? LostMajorityPolicy.START_EMPTY : LostMajorityPolicy.WAIT;
        voters = kind < 4 ? ClusterSettings.ALL : kind == 4 ? 1 : kind == 5 ? 5 : 3;
        int size = voters == ClusterSettings.ALL ? (random.nextInt(3) == 0 ? 5 : 3) : random.nextInt(6) == 0 ? 1 : 3;
        while (seeds.size() < size) {
            seeds.add(addHost().member());
        }
        network.note(() -> "disks " + cluster.hasDisks + ", voters " + voters + ", " + lostMajority + ", " + seeds);
    }

    private boolean isDynamic() {
        return voters != ClusterSettings.ALL;
    }

    private SimulatedHost addHost() {
        SimulatedHost host = new SimulatedHost(String.valueOf((char) ('a' + hosts.size())), ++lastPort);
        hosts.add(host);
        return host;
    }

    /** @throws Violation if an invariant does not hold */
    void run() {
        hosts.forEach(host -> start(host, false));
        for (int actions = 4 + random.nextInt(16); actions > 0; actions--) {
            pass(random.nextInt(4) == 0 ? random.nextInt(25) : random.nextInt(5));
            if (random.nextInt(3) == 0 && isHealthy()) {
                routine();
            } else {
                fault(hosts.get(random.nextInt(hosts.size())));
            }
        }
        if (broken == BrokenPromise.NONE) {
            repair();
        }
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            cluster.tick();
        }
    }

    private List<SimulatedHost> wanted() {
        return hosts.stream().filter(host -> host.isWanted).toList();
    }

    private boolean allReady() {
        return wanted().stream().allMatch(cluster::isReady);
    }

    /** All members are ready at the addresses that lists have for them, and the configuration has settled. */
    private boolean isHealthy() {
        if (!network.cuts.isEmpty()
                || !allReady()
                || hosts.stream().anyMatch(host -> !host.isWanted && host.running != null)) {
            return false;
        }
        Membership now = cluster.history.last.membership();
        int size = wanted().size();
        return now.all().size() == size
                && now.voters().size() == (isDynamic() ? Math.min(voters, size) : size)
                && wanted().stream()
                        .allMatch(host -> now.all().contains(host.running.self())
                                && host.running.membership().equals(now)
                                && host.running.context.cluster().members().containsAll(seedsFor(host)));
    }

    private List<Member> seedsFor(SimulatedHost host) {
        return seeds.stream().filter(seed -> !seed.name().equals(host.name)).toList();
    }

    private boolean awaitReady() {
        for (int i = 0; i < PATIENCE; i++) {
            if (allReady()) {
                return true;
            }
            cluster.tick();
        }
        return false;
    }

    private void requireReady(Kind otherwise) {
        if (!awaitReady()) {
            throw new Violation(otherwise, state());
        }
    }

    private String state() {
        return hosts.stream()
                .map(host -> "\n  "
                        + (host.running == null ? host.member() + " is down: " + host.exitMessage : host.running))
                .collect(Collectors.joining());
    }

    // Starting

    /** @param isListRight false for a list that may be stale or partial */
    private void start(SimulatedHost host, boolean isListRight) {
        if (host.running != null) {
            return;
        }
        host.isWanted = true;
        boolean returns = host.isDeclaredLost;
        if (returns && (!network.cuts.isEmpty() || hosts.stream().noneMatch(cluster::isReady))) {
            cluster.empty(host); // the promise of a recovery
        }
        host.isDeclaredLost = false;
        start(host, isListRight || returns ? addresses() : list(host));
        if (returns) {
            pass(2);
        }
    }

    private void start(SimulatedHost host, List<Member> others) {
        Member self = host.member();
        List<Member> list = Stream.concat(
                        others.stream()
                                .filter(other -> !other.name().equals(self.name()) && other.port() != self.port()),
                        Stream.of(self))
                .sorted(Comparator.comparing(Member::name))
                .toList();
        // As the settings are read: a member that its list lacks, or that finds too few in DNS, only joins.
        boolean joins =
                isDynamic() && (!others.contains(self) || list.size() < Math.min(seeds.size(), wanted().size()));
        network.note(() -> "start " + self + " with " + list + (joins ? " to join" : ""));
        cluster.start(host, new ClusterSettings(self, list, joins, voters, AWAY, lostMajority));
    }

    private List<Member> addresses() {
        return wanted().stream().map(SimulatedHost::member).toList();
    }

    private List<Member> list(SimulatedHost host) {
        int choice = random.nextInt(4);
        if (choice < 2 || seeds.size() == 1) {
            return seeds;
        }
        return choice == 2 || !isDynamic()
                ? addresses()
                : addresses().stream()
                        .filter(member -> member.name().equals(host.name) || random.nextInt(3) > 0)
                        .toList();
    }

    private void stop(SimulatedHost host) {
        network.note(() -> "stop " + host.name);
        cluster.stop(host);
    }

    private void kill(SimulatedHost host) {
        network.note(() -> "kill " + host.name);
        cluster.kill(host);
    }

    private void loseDisk(SimulatedHost host) {
        kill(host);
        network.note(() -> "empty " + host.name);
        lostDirectories.put(host, host.directory);
        cluster.empty(host);
    }

    // Procedures that need no command

    private void routine() {
        List<SimulatedHost> order = new ArrayList<>(wanted());
        Collections.shuffle(order, random);
        int voting = cluster.history.last.membership().voters().size();
        // The first seed list is kept as long as it leads to the cluster.
        boolean seedsRun = addresses().containsAll(seeds);
        switch (random.nextInt(6)) {
            case 0 -> rollingRestart(order, seedsRun);
            case 1 -> fullRestart(order, voting, seedsRun);
            case 2 -> {
                SimulatedMember paused = order.get(0).running;
                network.note(() -> "pause " + paused.self());
                paused.isPaused = true;
                pass(random.nextInt(20));
                paused.isPaused = false;
                requireReady(Kind.STUCK_AFTER_PAUSE);
            }
            case 3 -> scaleDown(order);
            default -> {
                while (isDynamic() && hosts.size() < MAX_HOSTS && random.nextInt(4) > 0) {
                    start(addHost(), seedsRun ? seeds : addresses().subList(0, 1));
                    requireReady(Kind.STUCK_IN_SCALING);
                }
            }
        }
    }

    private void rollingRestart(List<SimulatedHost> order, boolean seedsRun) {
        for (SimulatedHost host : order) {
            stop(host);
            pass(random.nextInt(10));
            start(host, seedsRun ? seeds : addresses());
            requireReady(Kind.STUCK_IN_ROLLING_RESTART);
            pass(3);
        }
    }

    /** Scales to zero and back; one disk of a cluster with three voters or more may be lost meanwhile. */
    private void fullRestart(List<SimulatedHost> order, int voting, boolean seedsRun) {
        for (SimulatedHost host : order) {
            stop(host);
            pass(random.nextInt(3) == 0 ? random.nextInt(10) : 0);
        }
        if (voting >= 3 && random.nextBoolean()) {
            loseDisk(order.get(random.nextInt(order.size())));
        }
        int clusters = cluster.history.clusters;
        Collections.shuffle(order, random);
        for (SimulatedHost host : order) {
            start(host, seedsRun ? seeds : addresses());
            pass(random.nextInt(2));
        }
        requireReady(cluster.hasDisks ? Kind.NO_QUORUM_OF_DISKS : Kind.STUCK_IN_SCALING);
        if (cluster.hasDisks && cluster.history.clusters != clusters) {
            throw new Violation(Kind.NO_QUORUM_OF_DISKS, state());
        }
    }

    /** Members without disks go down to one; members with disks as long as a quorum of the voters can remain. */
    private void scaleDown(List<SimulatedHost> order) {
        int least =
                cluster.hasDisks ? cluster.history.last.membership().voters().size() / 2 + 1 : 1;
        for (int i = 0; isDynamic() && order.size() - i > least && random.nextInt(4) > 0; i++) {
            order.get(i).isWanted = false;
            stop(order.get(i));
            pass(random.nextInt(3));
        }
        requireReady(Kind.STUCK_IN_SCALING);
    }

    // Faults

    private void fault(SimulatedHost host) {
        switch (random.nextInt(14)) {
            case 0 -> stop(host);
            case 1 -> kill(host);
            case 2 -> loseDisk(host);
            case 3 -> {
                if (host.running != null) {
                    host.running.isPaused ^= true;
                    network.note(() -> "pause or resume " + host.name);
                }
            }
            case 4 -> move(host);
            case 5 -> partition();
            case 6 -> { // all voters at once
                hosts.stream()
                        .filter(each -> each.running != null && each.running.isVoter() && random.nextInt(5) > 0)
                        .toList()
                        .forEach(each -> {
                            loseDisk(each);
                            start(each, false);
                        });
            }
            case 7 -> {
                if (isDynamic() && wanted().size() > 1) {
                    host.isWanted = false;
                    stop(host);
                }
            }
            case 8 -> {
                if (host.problem().contains("members recover")) {
                    var _ = recover(host);
                }
            }
            case 9 -> breakPromise(host);
            case 10, 11 -> wanted().forEach(each -> start(each, false));
            default -> start(host, false);
        }
    }

    /** Restarts at a new address; where membership is dynamic, perhaps at that of a member which is down. */
    private void move(SimulatedHost host) {
        kill(host);
        SimulatedHost other = hosts.get(random.nextInt(hosts.size()));
        host.port = ++lastPort;
        if (isDynamic() && other != host && other.running == null) {
            int reused = other.port;
            other.port = host.port;
            host.port = reused;
        }
        start(host, false);
    }

    private void partition() {
        network.cuts.clear();
        if (random.nextBoolean()) {
            for (SimulatedHost one : hosts) {
                for (SimulatedHost other : hosts.subList(0, hosts.indexOf(one))) {
                    if (random.nextInt(3) == 0) {
                        network.cuts.add(List.of(one, other));
                        network.cuts.add(List.of(other, one));
                    }
                }
            }
        }
        network.note(() -> "cuts "
                + network.cuts.stream()
                        .map(cut -> cut.get(0).name + cut.get(1).name)
                        .sorted()
                        .toList());
    }

    private void breakPromise(SimulatedHost host) {
        if (broken == BrokenPromise.TWO_INSTANCES_OF_A_NAME) {
            SimulatedHost twin = new SimulatedHost(host.name, host.port);
            network.cuts.add(List.of(host, twin));
            start(twin, seeds);
            network.members.add(0, network.members.remove(network.members.size() - 1));
        } else if (broken == BrokenPromise.LOST_DIRECTORY_RETURNS && lostDirectories.get(host) != null) {
            kill(host);
            host.directory = lostDirectories.get(host);
            start(host, seeds);
        }
    }

    /** Keeps the command's precondition: members that this one cannot reach are not running. */
    private String recover(SimulatedHost advised) {
        String problem = advised.problem();
        int port = Integer.parseInt(problem.substring(problem.lastIndexOf(':') + 1));
        network.cuts.clear();
        network.members.forEach(member -> member.isPaused = false);
        SimulatedMember asked = network.at(new Member("", "h", port), advised.running);
        if (asked == null) {
            return "nobody answers";
        }
        Set<Long> reached =
                network.probe(asked, false).all().map(ProbeResult::incarnation).collect(Collectors.toSet());
        List<SimulatedHost> others = hosts.stream()
                .filter(host -> host.running == null || !reached.contains(host.directory.number))
                .toList();
        others.stream().filter(host -> host.running != null).forEach(this::kill);
        String refusal = cluster.recover(asked);
        if (refusal != null && refusal.contains("another cluster")) {
            hosts.stream()
                    .filter(host -> host.directory != null
                            && host.directory.hasGroup
                            && !host.directory.clusterId.matches(cluster.history.lastId))
                    .forEach(this::loseDisk);
        } else if (refusal == null) {
            for (SimulatedHost host : others) {
                if (host.directory != null && !host.directory.clusterId.matches(cluster.history.recoveredId)) {
                    cluster.empty(host); // a later bootstrap, which the operator has given up for the recovery
                }
                host.isDeclaredLost = host.directory != null;
            }
            pass(4);
        }
        return refusal;
    }

    // Final repair

    private void repair() {
        network.note(() -> "repair");
        network.cuts.clear();
        network.members.forEach(member -> member.isPaused = false);
        wanted().forEach(host -> start(host, true));
        boolean hasRecovered = false;
        int rounds = 8;
        for (int round = 0; round < rounds; round++) {
            if (awaitReady()) {
                return;
            }
            List<SimulatedHost> failing = new ArrayList<>(wanted());
            List<SimulatedHost> silent = new ArrayList<>(failing);
            for (int i = 0; i < 6; i++) { // a follower may lag for a moment
                cluster.tick();
                failing.removeIf(cluster::isReady);
                silent.removeIf(
                        host -> !failing.contains(host) || !host.problem().isEmpty());
            }
            network.note(this::state);
            if (failing.stream().anyMatch(host -> host.problem().contains("for the first time"))) {
                rounds = Math.min(rounds + 1, 40); // slow members get minutes before a recovery is advised
            }
            boolean serves = network.members.stream().anyMatch(member -> member.leads);
            SimulatedHost advising = failing.stream()
                    .filter(host -> host.problem().contains("members recover"))
                    .findFirst()
                    .orElse(null);
            if (!silent.isEmpty()) {
                throw new Violation(hasRecovered ? Kind.RECOVERY_FAILED : Kind.STUCK_IN_SILENCE, state());
            } else if (!serves && advising != null && round % 2 == 1) {
                hasRecovered = true;
                var _ = recover(advising);
                wanted().forEach(host -> start(host, true));
            } else {
                failing.forEach(this::followAdvice);
            }
        }
        if (!awaitReady()) {
            throw new Violation(Kind.RECOVERY_FAILED, state());
        }
    }

    /** Nobody restarts a member without a disk while a recovery could save its data. */
    private boolean mayLoseData(SimulatedHost host) {
        return !host.problem().contains("members recover") || hosts.stream().anyMatch(cluster::isReady);
    }

    private void followAdvice(SimulatedHost host) {
        String problem = host.problem();
        if (problem.contains("move the directory")) {
            loseDisk(host);
        } else if (problem.contains("restart this member") && (cluster.hasDisks || mayLoseData(host))) {
            kill(host);
        }
        start(host, true);
    }
}
