package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.plan.ClusterView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The part of a {@link RebalanceRound} that reconciles the fenced shards after a rollback. See docs/adr/0044-shard-recovery.md. */
final class RecoveryPhase {
    private final ClusterView view;
    private final SlotMover mover;
    private final long epoch;
    private final Consumer<String> problems;
    private final Topology.Shard home;

    RecoveryPhase(ClusterView view, SlotMover mover, long epoch, Consumer<String> problems) {
        this.view = view;
        this.mover = mover;
        this.epoch = epoch;
        this.problems = problems;
        this.home = view.topology().shards().get(0);
    }

    /**
     * Returns whether it has changed a shard, which outdates the view.
     *
     * @param mayConfirm whether shards that the home shard has forgotten have had time to announce themselves
     */
    boolean run(boolean mayConfirm) {
        boolean changed = false;
        for (ShardState.PartitionState cache : view.caches()) {
            changed |= new OwnershipResolver(view, mover, epoch)
                    .resolve(cache.info().id());
        }
        if (changed || restoreTopology() || reconcileCaches() || confirm(mayConfirm)) {
            return true;
        }
        view.toEnroll()
                .forEach(shard ->
                        mover.require(shard, new RecoveryStep.Enroll(epoch, view.topology(), view.wantedRegistry())));
        return false;
    }

    private boolean restoreTopology() {
        ShardState newest = view.states().values().stream()
                .filter(state -> TopologyRestorer.isBehind(view.home(), state))
                .max(Comparator.comparingLong(
                        state -> state.identity().topology().version()))
                .orElse(null);
        if (newest != null) {
            mover.require(home, TopologyRestorer.restore(view.home(), newest));
        }
        return newest != null;
    }

    /** Deletes the partitions of destroyed caches, and restores the caches that the home shard has forgotten. */
    private boolean reconcileCaches() {
        boolean changed = false;
        for (Topology.Shard shard : view.reachable()) {
            for (ShardState.PartitionState orphan : view.orphans(shard.id())) {
                Outcome.Status status = restore(orphan);
                if (status == Outcome.Status.FAILED
                        && orphan.entries() > 0
                        && !view.topology().repair()) {
                    problems.accept("the shard '" + shard.name() + "' has " + orphan.entries() + " entries of a cache '"
                            + orphan.info().definition().name()
                            + "' that the home shard lost, and another cache has that name now;"
                            + " destroy that one to get them back, or delete them with: concord shards repair");
                    continue;
                }
                if (status != Outcome.Status.HELD) {
                    var _ = mover.execute(
                            shard, new ControlCommand.DestroyCache(orphan.info().id()));
                }
                changed = true;
            }
        }
        return changed;
    }

    private Outcome.Status restore(ShardState.PartitionState orphan) {
        Partition bounds = orphan.partition();
        ShardCommand.Define partition =
                new ShardCommand.Define(epoch, orphan.info(), bounds.maxEntries(), bounds.maxBytes());
        return mover.execute(home, new Command.Sharding(new RecoveryStep.RestoreCache(partition)))
                .status();
    }

    private boolean confirm(boolean mayConfirm) {
        List<String> awaited = new ArrayList<>();
        for (Topology.Shard shard : view.topology().shards()) {
            if (view.hasLostDirectories(shard.id())) {
                awaited.add(shard.name());
                problems.accept(
                        "the shard '" + shard.name() + "' lost data: its servers started with empty data directories."
                                + " Restart them with their own, or if those are gone, run: concord shards repair");
            } else if (shard.state() != Topology.State.LOST && !view.states().containsKey(shard.id())) {
                awaited.add(shard.name());
            }
        }
        List<Topology.Shard> suspended = view.reachable().stream()
                .filter(shard -> view.state(shard.id()).isSuspended())
                .toList();
        if (suspended.isEmpty()) {
            return false;
        }
        if (!awaited.isEmpty()) {
            problems.accept("the shards "
                    + suspended.stream().map(Topology.Shard::name).toList()
                    + " were restarted or recovered, and serve no slots until " + awaited + " can confirm them");
            return false;
        }
        if (mayConfirm) {
            suspended.forEach(shard -> mover.require(
                    shard,
                    new RecoveryStep.Confirm(
                            epoch, view.state(shard.id()).details().suspension())));
        }
        return mayConfirm;
    }
}
