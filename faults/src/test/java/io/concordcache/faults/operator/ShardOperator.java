package io.concordcache.faults.operator;

import com.google.gson.JsonObject;
import io.concordcache.faults.operator.ShardSupervisor.Holdings;
import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Performs each {@link ShardProcedure}, with random targets and variants. */
final class ShardOperator {
    private static final int MAX_SHARDS = 3;

    /** How long the workload runs against a state in which a wrong response is likely. */
    private static final long EXPOSURE_MILLIS = 1_000;

    private static final int BALLAST_ENTRIES = 240;
    private static final int BALLAST_VALUE_BYTES = 50_000;

    private record Copy(int number, Holdings holdings) {}

    private final ShardDeployment deployment;
    private final ShardSupervisor supervisor;
    private final Random random;
    private final Map<ShardServers, Copy> copies = new HashMap<>();

    ShardOperator(ShardDeployment deployment, ShardSupervisor supervisor, Random random) {
        this.deployment = deployment;
        this.supervisor = supervisor;
        this.random = random;
    }

    // Changes that lose nothing

    void resize() throws IOException, InterruptedException {
        resizeAround(deployment.home());
    }

    void register() throws IOException, InterruptedException {
        makeRoom(deployment.home());
        ShardServers shard = deployment.define(1);
        shard.configure("--shard=" + shard, "--home=" + deployment.home().addresses());
        deployment.start(shard, "with --shard and --home");
        supervisor.heal();
    }

    void dryRuns() throws IOException, InterruptedException {
        ShardServers shard = addedShard();
        var before = supervisor.settled().topology();
        deployment.shardsCommand("remove " + shard + " --dry-run");
        deployment.shardsCommand("repair --dry-run");
        deployment.command(deployment.home(), "shards remove " + shard + " --lost --yes", 1);
        supervisor.heal();
        if (!supervisor.settled().topology().equals(before)) {
            throw new Violation.Found(Invariant.DATA_KEPT, "a dry run or a refused command changed " + before);
        }
    }

    void restartDuringAChange() throws IOException, InterruptedException {
        ShardServers leaving = deployment.shards().size() == MAX_SHARDS ? addedShard() : null;
        if (leaving == null) {
            beginToAdd(deployment.define(1));
        } else {
            deployment.shardsCommand("remove " + leaving + " --no-wait");
        }
        Thread.sleep(random.nextInt(leaving == null ? 3_000 : 100)); // a new shard stays empty for 2.5 s
        ShardServers shard = anyOf(deployment.shards());
        shard.kill();
        deployment.start(shard, "after SIGKILL");
        if (leaving == null) {
            supervisor.heal();
        } else {
            awaitRemoval(leaving);
        }
    }

    void newAddress() throws IOException, InterruptedException {
        ShardServers shard = addedShard();
        if (shard.members().size() > 1) {
            copies.remove(shard); // its members would not find each other
        }
        for (Member member : shard.members()) {
            shard.kill(List.of(member));
            deployment.start(shard, List.of(shard.relocate(member)), "at a new address");
            awaitVoters(shard);
        }
        if (random.nextBoolean()) {
            deployment.shardsCommand("add " + shard + " " + shard.addresses());
        }
        supervisor.heal();
    }

    /** A second cache, which is bounded and so could be evicted, does not fit on a new shard. */
    void fullTarget() throws IOException, InterruptedException {
        makeRoom(deployment.home());
        deployment.command(deployment.home(), "cache create ballast --partitioned --max-entries 100000", 0);
        supervisor.heal();
        fillBallast();
        ShardServers small = deployment.define(1);
        small.configure("--memory-max=4MB");
        beginToAdd(small);
        deployment.await(() -> {
            supervisor.checkInvariants();
            ClusterView view = deployment.view();
            return view.problem().contains("memory.max") || view.topology().isSettled()
                    ? ""
                    : small + " is not reported as full";
        });
        if (random.nextBoolean()) {
            remove(small);
        } else {
            small.kill();
            small.configure();
            deployment.start(small, "with more memory");
            supervisor.heal();
        }
        long kept = supervisor.settled().states().values().stream()
                .flatMap(state -> state.partitions().stream())
                .filter(partition -> partition.info().definition().name().equals("ballast"))
                .mapToLong(ShardState.PartitionState::entries)
                .sum();
        if (kept != BALLAST_ENTRIES) {
            throw new Violation.Found(
                    Invariant.DATA_KEPT, "moves left " + kept + " of " + BALLAST_ENTRIES + " entries");
        }
        deployment.command(deployment.home(), "cache destroy ballast --yes", 0);
        supervisor.heal();
    }

    private void fillBallast() throws IOException, InterruptedException {
        String value = "v".repeat(BALLAST_VALUE_BYTES);
        deployment.await(() -> {
            try (RoutingStore store = ShardClients.connect(deployment.home().clientSettings())) {
                long cacheId = store.cache("ballast").id();
                IntStream.range(0, BALLAST_ENTRIES).forEach(i -> TextCache.put(store, cacheId, "key" + i, value));
                return "";
            }
        });
    }

    // Losses and rollbacks

    void loseDisks() throws IOException, InterruptedException {
        ShardServers shard = addedShard();
        shard.kill();
        int unmounted = shard.copyDirectories();
        shard.wipe(shard.members());
        deployment.start(shard, "with empty directories");
        expose();
        if (random.nextBoolean()) {
            shard.kill();
            shard.restoreDirectories(unmounted);
            deployment.start(shard, "with their own directories again");
        } else {
            supervisor.rollBack(shard, Holdings.NONE);
            copies.remove(shard);
        }
        supervisor.heal();
    }

    void loseShard() throws IOException, InterruptedException {
        ShardServers shard = addedShard();
        shard.kill();
        supervisor.rollBack(shard, Holdings.NONE);
        supervisor.destroy("remove " + shard + " --lost");
        deployment.retire(shard);
        supervisor.heal();
        if (random.nextBoolean()) {
            deployment.start(shard, "although the shard was declared lost");
            expose();
            supervisor.heal();
            shard.kill();
        }
    }

    /** One of three members misses a change of the shards, and is then the only survivor. */
    void recoverLaggingMember() throws IOException, InterruptedException {
        ShardServers shard = replicatedShard();
        Member survivor = anyOf(shard.members());
        List<Member> lagging = List.of(survivor);
        List<Member> lost =
                shard.members().stream().filter(each -> !each.equals(survivor)).toList();
        Holdings earlier = supervisor.holdings(shard);
        long index = ShardServers.appliedIndex(shard.members());
        deployment.await(() -> ShardServers.appliedIndex(lagging) >= index ? "" : survivor + " does not catch up");
        deployment.note("kill " + survivor.name());
        shard.kill(lagging);
        deployment.awaitQuorum(shard);
        resizeAround(shard);

        shard.kill(lost);
        shard.wipe(lost);
        supervisor.rollBack(shard, earlier);
        List<ShardServers> down = killOneOrNone(deployment.shards(), shard);
        deployment.start(shard, lagging, "as the only survivor");
        deployment.command(shard, "members recover --yes", 0);
        expose();
        deployment.start(shard, lost, "with empty directories");
        awaitVoters(shard);
        restartAndHeal(down);
    }

    void restoreHome() throws IOException, InterruptedException {
        restoreOldCopy(deployment.home());
    }

    void restoreAddedShard() throws IOException, InterruptedException {
        restoreOldCopy(addedShard());
    }

    /** The restored shard claims slots that it has given away, and no coordinator runs. */
    void restoreWhileHomeIsDown() throws IOException, InterruptedException {
        ShardServers shard = addedShard();
        makeRoom(shard);
        copy(shard);
        add(1);
        deployment.note("kill home");
        deployment.home().kill();
        restore(shard, List.of(deployment.home()));
    }

    private void restoreOldCopy(ShardServers shard) throws IOException, InterruptedException {
        if (!copies.containsKey(shard) || random.nextBoolean()) {
            copy(shard);
            resizeAround(shard);
        }
        // A restored home shard cannot wait for a stopped shard that it has never heard of.
        restore(
                shard,
                killOneOrNone(
                        shard.equals(deployment.home())
                                ? copies.get(shard).holdings.shards()
                                : deployment.shards(),
                        shard));
    }

    /** Copies a shard's directories for a later restore, unless there is an older copy. */
    void keepCopy(ShardServers shard) {
        if (!copies.containsKey(shard)) {
            copy(shard);
        }
    }

    private void copy(ShardServers shard) {
        deployment.note("copy the directories of " + shard);
        Holdings holdings = supervisor.holdings(shard);
        copies.put(shard, new Copy(shard.copyDirectories(), holdings));
    }

    private void restore(ShardServers shard, List<ShardServers> down) throws IOException, InterruptedException {
        Copy copy = copies.remove(shard);
        shard.kill();
        shard.restoreDirectories(copy.number);
        supervisor.rollBack(shard, copy.holdings);
        deployment.start(shard, "with directories from the time of " + copy.holdings.shards());
        restartAndHeal(down);
    }

    private List<ShardServers> killOneOrNone(List<ShardServers> candidates, ShardServers spared)
            throws InterruptedException {
        ShardServers shard = anyOf(candidates);
        if (shard.equals(spared) || shard.running().isEmpty()) {
            return List.of();
        }
        deployment.note("kill " + shard);
        shard.kill();
        return List.of(shard);
    }

    private void restartAndHeal(List<ShardServers> down) throws IOException, InterruptedException {
        for (ShardServers shard : down) {
            expose();
            deployment.start(shard, "again");
        }
        supervisor.heal();
    }

    // Shared steps

    private void expose() throws InterruptedException {
        supervisor.checkInvariants();
        Thread.sleep(EXPOSURE_MILLIS);
        supervisor.checkInvariants();
    }

    private void awaitVoters(ShardServers shard) throws IOException, InterruptedException {
        List<String> names = shard.members().stream().map(Member::name).toList();
        deployment.await(() -> {
            supervisor.checkInvariants();
            for (ServerHandle server : shard.running()) {
                JsonObject status = server.admin().get("/v1/status").body();
                if (Membership.ifSettled(status, names)
                        .filter(members -> members.voters().containsAll(names))
                        .isEmpty()) {
                    return "the members of " + shard + " are not settled: " + status;
                }
            }
            return "";
        });
        deployment.awaitQuorum(shard);
    }

    /** Adds or removes a shard other than this one. */
    private void resizeAround(ShardServers kept) throws IOException, InterruptedException {
        if (deployment.shards().size() < MAX_SHARDS) {
            add(1);
        } else {
            makeRoom(kept);
        }
    }

    private void makeRoom(ShardServers kept) throws IOException, InterruptedException {
        if (deployment.shards().size() == MAX_SHARDS) {
            remove(anyOf(deployment.shards().stream()
                    .skip(1)
                    .filter(each -> !each.equals(kept))
                    .toList()));
        }
    }

    private ShardServers addedShard() throws IOException, InterruptedException {
        List<ShardServers> shards = deployment.shards();
        return shards.size() == 1 ? add(1) : anyOf(shards.subList(1, shards.size()));
    }

    private ShardServers replicatedShard() throws IOException, InterruptedException {
        for (ShardServers shard : deployment.shards()) {
            if (shard.members().size() > 1) {
                return shard;
            }
        }
        makeRoom(deployment.home());
        return add(Topology.VOTERS);
    }

    private ShardServers add(int size) throws IOException, InterruptedException {
        ShardServers shard = deployment.define(size);
        beginToAdd(shard);
        supervisor.heal();
        return shard;
    }

    private void beginToAdd(ShardServers shard) throws IOException, InterruptedException {
        deployment.start(shard, "as a new shard");
        deployment.shardsCommand("add " + shard + " " + shard.addresses() + " --no-wait");
    }

    private void remove(ShardServers shard) throws IOException, InterruptedException {
        deployment.shardsCommand("remove " + shard + " --no-wait");
        awaitRemoval(shard);
    }

    private void awaitRemoval(ShardServers shard) throws IOException, InterruptedException {
        deployment.retire(shard);
        supervisor.heal();
        shard.kill();
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
