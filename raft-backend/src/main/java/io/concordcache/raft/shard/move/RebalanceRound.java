package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.move.SlotMover.Move;
import io.concordcache.raft.shard.plan.ClusterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One step of the coordinator towards the topology: it takes a new epoch, fences the shards, reads their states, and makes at most one
 * move. It keeps nothing between rounds, so any round may crash, and rounds of several coordinators may overlap. See
 * docs/adr/0039-shards.md.
 */
public final class RebalanceRound {
    private static final Topology.Shard HOME = Topology.INITIAL.shards().get(0);

    /** What a round achieved. */
    public enum Progress {
        /** Nothing could be done. */
        NONE,
        /** Something other than a new move; another round should follow at once. */
        CHANGED,
        MOVED,
        /** A move began and failed. */
        MOVE_FAILED
    }

    /**
     * The result of a round.
     *
     * @param problem what hinders the rebalancing; empty if nothing does
     */
    public record Result(Progress progress, String problem) {}

    private final ShardPort port;
    private final MoveLimits limits;
    private final Predicate<Topology> mayMove;
    private final Predicate<ShardState> mayConfirm;
    private final Set<String> problems = new LinkedHashSet<>();

    /** Creates a round that does not wait for announcements. */
    public RebalanceRound(ShardPort port, MoveLimits limits, Predicate<Topology> mayMove) {
        this(port, limits, mayMove, home -> true);
    }

    /**
     * Creates a round.
     *
     * @param mayMove whether routers have had time to subscribe to the shards of a topology
     * @param mayConfirm whether shards that this suspended home shard has forgotten have had time to announce themselves
     */
    public RebalanceRound(
            ShardPort port, MoveLimits limits, Predicate<Topology> mayMove, Predicate<ShardState> mayConfirm) {
        this.mayConfirm = mayConfirm;
        this.port = port;
        this.limits = limits;
        this.mayMove = mayMove;
    }

    /** Runs the round. Call it once. Failures of shards are reported in the result. */
    public Result run() {
        Progress progress = Progress.NONE;
        try {
            long epoch = new SlotMover(port, 0)
                    .require(HOME, new ShardCommand.BeginRound())
                    .afterVersion();
            progress = advance(fenceAll(epoch), epoch);
        } catch (SlotMover.StepFailedException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        return new Result(progress, String.join("; ", problems));
    }

    private ClusterView fenceAll(long epoch) {
        Map<Long, ShardState> states = new TreeMap<>();
        ShardState home = stateIn(epoch, HOME);
        states.put(Topology.HOME, home);
        for (Topology.Shard shard : home.identity().topology().shards()) {
            if (shard.id() == Topology.HOME || shard.state() == Topology.State.LOST) {
                continue;
            }
            Command fence =
                    new Command.Sharding(new ShardCommand.Fence(home.identity().homeId(), shard.id(), epoch));
            try {
                if (home.isSuspended()) {
                    requireFollower(
                            home,
                            shard,
                            SlotMover.at(shard, () -> port.state(shard))); // a fence would disturb its coordinator
                }
                if (SlotMover.at(shard, () -> port.execute(shard, fence)).held()) {
                    ShardState state = stateIn(epoch, shard);
                    requireFollower(home, shard, state);
                    states.put(shard.id(), state);
                } else {
                    problems.add(handleRefusal(shard));
                }
            } catch (SlotMover.StepFailedException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        ClusterView view = ClusterView.of(states);
        if (states.values().stream().anyMatch(ShardState::isSuspended)) {
            // A rollback also undoes fences, so a newer round may have moved slots since the first state was read.
            view.reachable().forEach(shard -> stateIn(epoch, shard));
        }
        return view;
    }

    /** Suspends a home shard that has been replaced. */
    private void requireFollower(ShardState home, Topology.Shard shard, ShardState added) {
        if (TopologyRestorer.isSuperseded(home, added)) {
            if (!home.isSuspended()) {
                new SlotMover(port, 0).require(HOME, new RecoveryStep.Suspend());
            }
            throw new SlotMover.StepFailedException(
                    "shard '" + shard.name() + "' has joined the home shard at "
                            + added.registry().group(Topology.HOME).voters()
                            + "; stop these servers. To use them instead, and lose that one's writes, stop that one and name these in --home",
                    null);
        }
    }

    /** Returns why a shard has refused the fence. Its epoch can be ahead of a home shard that was rolled back. */
    private String handleRefusal(Topology.Shard shard) {
        ShardState added = SlotMover.at(shard, () -> port.state(shard));
        ShardState home = SlotMover.at(HOME, () -> port.state(HOME));
        requireFollower(home, shard, added);
        ShardIdentity identity = added.identity();
        String why = "its servers belong to another cluster, or hold caches of their own";
        if (identity.homeId() == home.identity().homeId()) {
            if (identity.epoch() > home.stamp() || TopologyRestorer.isBehind(home, added)) {
                new SlotMover(port, 0).require(HOME, TopologyRestorer.restore(home, added));
            }
            why = identity.shardId() == shard.id() || identity.shardId() == ShardIdentity.UNCLAIMED
                    ? "it follows a newer one"
                    : "its servers have the data directories of another shard, or of one that was removed";
        }
        return "shard '" + shard.name() + "' refused the coordinator: " + why;
    }

    /** A state from a later epoch may show another coordinator's steps. */
    private ShardState stateIn(long epoch, Topology.Shard shard) {
        ShardState state = SlotMover.at(shard, () -> port.state(shard));
        if (state.identity().epoch() != epoch) {
            throw new SlotMover.StepFailedException("shard '" + shard.name() + "' follows a newer coordinator", null);
        }
        return state;
    }

    private Progress advance(ClusterView fenced, long epoch) {
        SlotMover mover = new SlotMover(port, epoch);
        ShardState home = fenced.home();
        if (rescue(fenced, mover)
                || new RecoveryPhase(fenced, mover, epoch, problems::add)
                        .run(!home.isSuspended() || mayConfirm.test(home))) {
            return Progress.CHANGED;
        }
        if (home.isSuspended()) {
            return Progress.NONE;
        }
        ClusterView view = fenced.usable();
        boolean changed = false;
        for (ShardState.PartitionState cache : view.caches()) {
            changed |= mover.recover(view, cache.info().id());
        }
        if (changed || synchronizeDefinitions(view, mover, epoch)) {
            return Progress.CHANGED;
        }
        if (view.topology().repair()) {
            return repair(view, mover, epoch);
        }
        if (hasAllStates(view) && adopt(view, mover, epoch, lostFromMemory(view))) {
            return Progress.CHANGED;
        }
        if (view.isBalanced()) {
            return settle(view, mover, epoch);
        }
        return mayMove.test(view.topology()) ? moveNext(view, mover, epoch) : Progress.NONE;
    }

    /** Takes back a shard that was declared lost, but responds with its data. */
    private boolean rescue(ClusterView view, SlotMover mover) {
        for (Topology.Shard shard : view.topology().shards()) {
            ShardState state = shard.state() == Topology.State.LOST ? port.probe(shard) : null;
            if (state != null && view.hasDataOf(shard, state)) {
                mover.require(HOME, new ShardCommand.SetTopology(TopologyChanges.rescue(view.topology(), shard)));
                return true;
            }
        }
        return false;
    }

    private boolean synchronizeDefinitions(ClusterView view, SlotMover mover, long epoch) {
        boolean changed = false;
        for (Topology.Shard shard : view.reachable()) {
            for (ShardState.PartitionState cache : view.caches()) {
                if (!view.isDefined(shard.id(), cache)) {
                    Partition home = cache.partition();
                    mover.require(
                            shard, new ShardCommand.Define(epoch, cache.info(), home.maxEntries(), home.maxBytes()));
                    changed = true;
                }
            }
        }
        return changed;
    }

    private Progress moveNext(ClusterView view, SlotMover mover, long epoch) {
        List<Move> possible = new ArrayList<>();
        for (ShardState.PartitionState cache : view.caches()) {
            long id = cache.info().id();
            if (hasAllStates(view) && !view.ownerless(id).isEmpty()) {
                problems.add("the cache '" + cache.info().definition().name() + "' has slots without an owner, because "
                        + suspect(view, id)
                        + " lost data. Restart it with its newest data directories, or if there are no newer ones, run:"
                        + " concord shards repair");
                continue;
            }
            if (!view.contested(id).isEmpty()) {
                continue;
            }
            for (Topology.Shard source : view.reachable()) {
                for (Topology.Shard target : view.reachable()) {
                    SlotSet slots = view.owned(source.id(), id)
                            .intersection(view.placement().shareOf(target.id()));
                    if (source.id() != target.id()
                            && !slots.isEmpty()
                            && view.isIdle(source.id(), id)
                            && view.isIdle(target.id(), id)
                            && clocksAgree(view, source, target)) {
                        possible.add(new Move(id, source, target, slots));
                    }
                }
            }
        }
        if (possible.isEmpty()) {
            return Progress.NONE;
        }
        Move next = choose(possible, view, epoch);
        try {
            mover.move(view, next, limits);
            return Progress.MOVED;
        } catch (SlotMover.StepFailedException e) {
            problems.add(String.valueOf(e.getMessage()));
            return Progress.MOVE_FAILED;
        }
    }

    /** Names the shard that has lost a partition, if only one owns none of its slots. */
    private static String suspect(ClusterView view, long partitionId) {
        List<Topology.Shard> empty = view.reachable().stream()
                .filter(shard -> view.owned(shard.id(), partitionId).isEmpty())
                .toList();
        return empty.size() == 1 && empty.get(0).state() == Topology.State.ACTIVE
                ? "the shard '" + empty.get(0).name() + "'"
                : "a shard";
    }

    /**
     * Chooses the largest backlog, so that all sources shrink evenly and new caches spread first. After a reported problem, such as a full
     * target, it chooses pseudo-randomly, so that one failing move does not block the others.
     */
    private static Move choose(List<Move> possible, ClusterView view, long epoch) {
        if (view.home().identity().problem().isEmpty()) {
            return Collections.max(
                    possible, Comparator.comparingInt(move -> move.slots().size()));
        }
        return possible.get(Math.floorMod((epoch * 0x9e3779b97f4a7c15L) >>> 32, possible.size()));
    }

    private boolean clocksAgree(ClusterView view, Topology.Shard source, Topology.Shard target) {
        String problem = ClockSkewCheck.problem(port, view, source, target);
        if (problem != null) {
            problems.add(problem);
        }
        return problem == null;
    }

    private static boolean hasAllStates(ClusterView view) {
        return view.topology().shards().stream()
                .allMatch(shard ->
                        shard.state() == Topology.State.LOST || view.states().containsKey(shard.id()));
    }

    /** Returns the slots that shards with durability {@code memory} may have owned before they restarted empty. */
    private static SlotSet lostFromMemory(ClusterView view) {
        return view.states().keySet().stream()
                .filter(view::hasLostMemory)
                .map(id -> view.topology().isSettled() ? view.placement().shareOf(id) : SlotSet.ALL)
                .reduce(SlotSet.NONE, SlotSet::union);
    }

    /** Recreates, empty, those of the slots that have no owner; returns false if there are none. */
    private static boolean adopt(ClusterView view, SlotMover mover, long epoch, SlotSet slots) {
        long newest = view.states().values().stream()
                .mapToLong(ShardState::stamp)
                .max()
                .orElse(0);
        boolean changed = false;
        for (ShardState.PartitionState cache : view.caches()) {
            long id = cache.info().id();
            SlotSet ownerless = view.ownerless(id).intersection(slots);
            if (!ownerless.isEmpty()) {
                // A discard may be applied but not acknowledged. An empty repair waits for the leases that could still
                // serve its slots.
                view.reachable()
                        .forEach(shard -> mover.require(
                                shard, new ShardCommand.Repair(epoch, id, SlotSet.NONE, SlotSet.NONE, 0)));
            }
            for (Topology.Shard shard : view.reachable()) {
                SlotSet adopt = ownerless.intersection(view.placement().shareOf(shard.id()));
                if (!adopt.isEmpty()) {
                    mover.require(shard, new ShardCommand.Repair(epoch, id, adopt, SlotSet.NONE, newest));
                    changed = true;
                }
            }
        }
        return changed;
    }

    private Progress repair(ClusterView view, SlotMover mover, long epoch) {
        if (!hasAllStates(view)) {
            return Progress.NONE;
        }
        if (!adopt(view, mover, epoch, SlotSet.ALL)) {
            Topology now = view.topology();
            List<Topology.Shard> kept = now.shards().stream()
                    .filter(shard -> shard.state() != Topology.State.LOST)
                    .toList();
            mover.require(
                    HOME,
                    new ShardCommand.SetTopology(new Topology(now.version() + 1, kept, false, now.allowClockSkew())));
        }
        return Progress.CHANGED;
    }

    /** Completes an addition or a removal. A leaving shard owns nothing now, so it need not respond. */
    private Progress settle(ClusterView view, SlotMover mover, long epoch) {
        if (view.home().registry().mayEvict()) {
            mover.require(HOME, new RecoveryStep.AllowEviction(false));
        }
        List<Topology.Shard> kept = new ArrayList<>();
        for (Topology.Shard shard : view.topology().shards()) {
            boolean hasResponded = view.states().containsKey(shard.id());
            if (shard.isStaying()) {
                kept.add(hasResponded ? shard.in(Topology.State.ACTIVE) : shard);
            } else if (hasResponded) {
                mover.require(shard, new ShardCommand.Leave(epoch));
            }
        }
        if (kept.equals(view.topology().shards())) {
            return Progress.NONE;
        }
        mover.require(HOME, new ShardCommand.SetTopology(view.topology().next(kept)));
        return Progress.CHANGED;
    }
}
