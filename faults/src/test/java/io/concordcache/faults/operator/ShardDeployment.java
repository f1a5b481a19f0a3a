package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The shards of one run, and the operator's actions on them. Each start of servers and each command counts as an action. */
final class ShardDeployment {
    private static final Duration BOUND = Duration.ofSeconds(90);
    private static final long POLL_MILLIS = 200;

    /** A condition to wait for. */
    interface Goal {
        /** Returns why it does not hold; empty if it does. */
        String obstacle() throws IOException, InterruptedException;
    }

    private final ServerProcesses processes;
    private final Consumer<String> notes;
    private final List<ShardServers> shards = new ArrayList<>();
    private final List<ShardServers> retired = new ArrayList<>();
    private int nextPort;
    private int actions;

    ShardDeployment(ServerProcesses processes, int firstPort, Consumer<String> notes) {
        this.processes = processes;
        this.nextPort = firstPort;
        this.notes = notes;
    }

    /** Defines a shard that is to be part of the cluster; the first is the home shard. */
    ShardServers define(int size) {
        String name = shards.isEmpty() ? ShardServers.HOME : "s" + all().size();
        ShardServers shard = new ShardServers(name, size, processes, () -> nextPort += 2); // with the admin port
        shards.add(shard);
        return shard;
    }

    void retire(ShardServers shard) {
        shards.remove(shard);
        retired.add(shard);
    }

    ShardServers home() {
        return shards.get(0);
    }

    /** Returns those that should be part of the cluster, the home shard first. */
    List<ShardServers> shards() {
        return List.copyOf(shards);
    }

    /** Includes the retired ones. */
    List<ShardServers> all() {
        return Stream.concat(shards.stream(), retired.stream()).toList();
    }

    int actions() {
        return actions;
    }

    void note(String text) {
        notes.accept("   " + text);
    }

    /** Starts all members, and waits for a quorum. */
    void start(ShardServers shard, String how) throws IOException, InterruptedException {
        start(shard, shard.members(), how);
        awaitQuorum(shard);
    }

    /** Starts members, and waits until they listen. */
    void start(ShardServers shard, List<Member> some, String how) throws IOException, InterruptedException {
        notes.accept(++actions + ". start " + some.stream().map(Member::name).toList() + " " + how);
        shard.start(some);
        await(() -> some.stream()
                        .allMatch(member ->
                                new AdminClient(member).get("/v1/status").isOk())
                ? ""
                : some + " do not listen");
    }

    void awaitQuorum(ShardServers shard) throws IOException, InterruptedException {
        await(() -> {
            try (CacheStore store = ClientStore.connectShard(shard.name(), shard.clientSettings())) {
                var _ = store.shardState();
                return "";
            }
        });
    }

    /** Runs a command on a shard's running servers, checks its exit code, and returns its output. */
    String command(ShardServers target, String line, int code) throws IOException, InterruptedException {
        notes.accept(++actions + ". concord " + line + (code == 0 ? "" : ", to be refused"));
        return processes.command(target.running(), List.of(line.split(" ", -1)), code);
    }

    /** Runs a {@code concord shards} command that must succeed. */
    String shardsCommand(String line) throws IOException, InterruptedException {
        return command(home(), "shards " + line, 0);
    }

    /** Returns what {@code concord shards list} shows. */
    ClusterView view() {
        try (RoutingStore store = ShardClients.connect(home().clientSettings())) {
            return new ShardAdmin(store).view(store.operationTimeout());
        }
    }

    /** Waits for a goal; an unavailable cluster is an obstacle like any other. */
    void await(Goal goal) throws IOException, InterruptedException {
        long began = System.nanoTime();
        for (String obstacle = obstacle(goal); !obstacle.isEmpty(); obstacle = obstacle(goal)) {
            for (ServerHandle server : processes.all()) {
                if (!server.process().isAlive()) {
                    throw new Violation.Found(Invariant.PROGRESS, server.name() + " exited: " + server.outputTail());
                }
            }
            if (System.nanoTime() - began > BOUND.toNanos()) {
                throw new Violation.Found(Invariant.PROGRESS, obstacle);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static String obstacle(Goal goal) throws IOException, InterruptedException {
        try {
            return goal.obstacle();
        } catch (StartException | StoreException e) {
            return e.toString();
        }
    }
}
