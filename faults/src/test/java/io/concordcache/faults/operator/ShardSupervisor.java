package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology.Shard;
import io.concordcache.raft.core.shard.Topology.State;
import io.concordcache.raft.shard.plan.ClusterView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Brings a sharded cluster to a checkpoint by following its advice, checks the invariants meanwhile, and accounts for losses. */
final class ShardSupervisor implements AutoCloseable {
    static final String CACHE = "operator";
    private static final Pattern ANNOUNCED_LOSS =
            Pattern.compile("lose the entries of (\\d+) of the \\d+ slots of the cache '" + CACHE + "'");

    /** What a shard held at a checkpoint, and the shards of that time. */
    record Holdings(SlotSet slots, Map<String, Long> values, List<ShardServers> shards) {
        static final Holdings NONE = new Holdings(SlotSet.NONE, Map.of(), List.of());
    }

    private final ShardDeployment deployment;
    private final long partitionId;
    private final ShardWorkload workload;
    private final SlotOwnerChecker owners;
    private ClusterView settled;

    /** The slots of which no shard has a copy. Their keys must fail until a dry run has announced the loss. */
    private SlotSet withoutCopy = SlotSet.NONE;

    private int remedies;

    ShardSupervisor(ShardDeployment deployment, long seed) throws IOException, InterruptedException {
        this.deployment = deployment;
        deployment.await(() -> {
            settled = deployment.view();
            return "";
        });
        this.partitionId = settled.caches().get(0).info().id();
        long cacheId = Partition.idOf(partitionId);
        this.workload = new ShardWorkload(deployment.home().clientSettings(), cacheId, seed);
        this.owners = new SlotOwnerChecker(cacheId);
    }

    /** Returns the view of the last checkpoint. */
    ClusterView settled() {
        return settled;
    }

    Holdings holdings(ShardServers shard) {
        return new Holdings(
                settled.owned(settled.topology().shard(shard.name()).id(), partitionId),
                workload.values(),
                deployment.shards());
    }

    /** Records that a stopped shard goes back in time, which may affect only the slots that it holds. */
    void rollBack(ShardServers shard, Holdings earlier) {
        SlotSet held = holdings(shard).slots;
        workload.allowLoss(held.intersection(earlier.slots), earlier.values);
        withoutCopy = held.minus(earlier.slots);
    }

    /** Runs a destructive command after its dry run, which must announce exactly the slots without a copy, or no loss. */
    void destroy(String command) throws IOException, InterruptedException {
        String announcement = deployment.shardsCommand(command + " --dry-run");
        Matcher loss = ANNOUNCED_LOSS.matcher(announcement);
        if (loss.find()) {
            deployment.note("told: " + loss.group());
            if (Integer.parseInt(loss.group(1)) != withoutCopy.size()) {
                throw new Violation.Found(
                        Invariant.DATA_KEPT, withoutCopy.size() + " slots have no copy, but: " + announcement);
            }
            workload.allowLoss(withoutCopy, Map.of());
        }
        deployment.shardsCommand(command + " --yes --no-wait");
    }

    void checkInvariants() {
        owners.judge(deployment.all()).or(workload::judge).ifPresent(violation -> {
            throw new Violation.Found(violation);
        });
    }

    /** Waits until the wanted shards are balanced and serve every key. */
    void heal() throws IOException, InterruptedException {
        deployment.await(this::tryCheckpoint);
        checkInvariants();
        withoutCopy = SlotSet.NONE;
        deployment.note("healthy: " + deployment.shards());
    }

    private String tryCheckpoint() throws IOException, InterruptedException {
        checkInvariants();
        ClusterView view = deployment.view();
        List<String> wanted =
                deployment.shards().stream().map(ShardServers::name).toList();
        boolean allRespond = view.reachable().stream().map(Shard::name).toList().containsAll(wanted);
        if (!allRespond
                || view.topology().shards().size() != wanted.size()
                || !view.topology().isSettled()
                || !view.isBalanced()) {
            if (allRespond) {
                followAdvice(view);
            }
            return wanted + " are not balanced: " + view.topology() + "; " + view.problem();
        }
        for (ShardServers shard : deployment.shards()) {
            for (ServerHandle server : shard.running()) {
                AdminClient.Reply ready = server.admin().get("/health/ready");
                if (!ready.isOk()) {
                    return server.name() + " is not ready: " + ready.body();
                }
            }
        }
        workload.checkpoint();
        settled = view;
        return "";
    }

    private void followAdvice(ClusterView view) throws IOException, InterruptedException {
        // A home shard that was rolled back waits for the shards that were removed since, unless another knows of that.
        Optional<Shard> gone = view.topology().shards().stream()
                .filter(shard -> shard.state() == State.ACTIVE && !view.states().containsKey(shard.id()))
                .filter(shard -> view.states().values().stream()
                        .noneMatch(state -> state.registry().removed().contains(shard.id())))
                .findFirst();
        if (gone.isPresent() && view.problem().contains("can confirm")) {
            follow(view, "remove " + gone.get().name() + " --lost");
        } else if (view.problem().contains("concord shards repair")
                && !view.topology().repair()
                && !view.ownerless(partitionId).isEmpty()) {
            follow(view, "repair");
        }
    }

    private void follow(ClusterView view, String command) throws IOException, InterruptedException {
        remedies++;
        deployment.note("advice: " + view.problem());
        destroy(command);
    }

    int remedies() {
        return remedies;
    }

    long operations() {
        return workload.operations();
    }

    @Override
    public void close() {
        workload.close();
        owners.close();
    }
}
