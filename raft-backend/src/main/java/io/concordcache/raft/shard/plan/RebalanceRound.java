package io.concordcache.raft.shard.plan;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Partition;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.ShardState;
import io.concordcache.raft.core.SlotSet;
import io.concordcache.raft.core.Topology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One step of the coordinator towards the topology: it takes a new epoch, fences the shards, reads their states, and makes at most one
 * move. It keeps nothing between rounds, so any round may crash, and rounds of several coordinators may overlap. See
 * docs/adr/0039-shards.md.
 */
public final class RebalanceRound {
    /** A move makes entries expire early by the difference of the two clocks, so a larger one needs the operator's consent. */
    static final long MAX_CLOCK_SKEW_MILLIS = 1_000;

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
    private final List<String> problems = new ArrayList<>();

    /** @param mayMove whether routers have had time to subscribe to the shards of a topology */
    public RebalanceRound(ShardPort port, MoveLimits limits, Predicate<Topology> mayMove) {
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
                if (SlotMover.at(shard, () -> port.execute(shard, fence)).held()) {
                    states.put(shard.id(), stateIn(epoch, shard));
                } else {
                    problems.add("shard '" + shard.name() + "' refused the coordinator: its servers belong to another"
                            + " cluster, or hold caches of their own");
                }
            } catch (SlotMover.StepFailedException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return ClusterView.of(states);
    }

    /** A state from a later epoch may show another coordinator's steps. */
    private ShardState stateIn(long epoch, Topology.Shard shard) {
        ShardState state = SlotMover.at(shard, () -> port.state(shard));
        if (state.identity().epoch() != epoch) {
            throw new SlotMover.StepFailedException("shard '" + shard.name() + "' follows a newer coordinator", null);
        }
        return state;
    }

    private Progress advance(ClusterView view, long epoch) {
        SlotMover mover = new SlotMover(port, epoch);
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
        if (view.isBalanced()) {
            return settle(view, mover, epoch);
        }
        return mayMove.test(view.topology()) ? moveNext(view, mover, epoch) : Progress.NONE;
    }

    private boolean synchronizeDefinitions(ClusterView view, SlotMover mover, long epoch) {
        boolean changed = false;
        for (Topology.Shard shard : view.reachable()) {
            for (long orphan : view.orphans(shard.id())) {
                var unused = SlotMover.at(shard, () -> port.execute(shard, new Command.DestroyCache(orphan)));
                changed = true;
            }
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

    private record Move(long partitionId, Topology.Shard source, Topology.Shard target, SlotSet slots) {}

    private Progress moveNext(ClusterView view, SlotMover mover, long epoch) {
        List<Move> possible = new ArrayList<>();
        for (ShardState.PartitionState cache : view.caches()) {
            long id = cache.info().id();
            if (!view.contested(id).isEmpty()
                    || (hasAllStates(view) && !view.ownerless(id).isEmpty())) {
                problems.add("the cache '" + cache.info().definition().name() + "' has slots without exactly one owner,"
                        + " because " + suspect(view, id) + " lost data; run: concord shards repair");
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
            mover.move(next.partitionId, next.source, next.target, next.slots, limits);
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
        if (Objects.requireNonNull(view.states().get(Topology.HOME))
                .identity()
                .problem()
                .isEmpty()) {
            return Collections.max(possible, Comparator.comparingInt(move -> move.slots.size()));
        }
        return possible.get(Math.floorMod((epoch * 0x9e3779b97f4a7c15L) >>> 32, possible.size()));
    }

    private boolean clocksAgree(ClusterView view, Topology.Shard source, Topology.Shard target) {
        if (view.topology().allowClockSkew() || skew(view, source, target) <= MAX_CLOCK_SKEW_MILLIS) {
            return true;
        }
        // The states were read one after the other, so read the earlier one again: its clock has advanced by at most
        // the time in between.
        Topology.Shard earlier = source.id() < target.id() ? source : target;
        Topology.Shard later = earlier.equals(source) ? target : source;
        long before = SlotMover.at(earlier, () -> port.state(earlier)).nowMillis();
        long other = SlotMover.at(later, () -> port.state(later)).nowMillis();
        long after = SlotMover.at(earlier, () -> port.state(earlier)).nowMillis();
        if (Math.max(before - other, other - after) <= MAX_CLOCK_SKEW_MILLIS) {
            return true;
        }
        String problem =
                "the clocks of the shards '" + earlier.name() + "' and '" + later.name() + "' differ by more than a"
                        + " second, and entries would expire that much earlier; synchronize them, or run: concord shards rebalance"
                        + " --allow-clock-skew";
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
        return false;
    }

    private static long skew(ClusterView view, Topology.Shard one, Topology.Shard other) {
        return Math.abs(Objects.requireNonNull(view.states().get(one.id())).nowMillis()
                - Objects.requireNonNull(view.states().get(other.id())).nowMillis());
    }

    private static boolean hasAllStates(ClusterView view) {
        return view.topology().shards().stream()
                .allMatch(shard ->
                        shard.state() == Topology.State.LOST || view.states().containsKey(shard.id()));
    }

    /** Discards contested slots first, and adopts ownerless ones in a later round, so that no slot is served twice in between. */
    private Progress repair(ClusterView view, SlotMover mover, long epoch) {
        if (!hasAllStates(view)) {
            return Progress.NONE;
        }
        long newest = view.states().values().stream()
                .mapToLong(ShardState::stamp)
                .max()
                .orElse(0);
        boolean changed = false;
        for (ShardState.PartitionState cache : view.caches()) {
            long id = cache.info().id();
            if (!view.ownerless(id).isEmpty()) {
                // A discard may be applied but not acknowledged. An empty repair waits for the leases that could still
                // serve its slots.
                view.reachable()
                        .forEach(shard -> mover.require(
                                shard, new ShardCommand.Repair(epoch, id, SlotSet.NONE, SlotSet.NONE, 0)));
            }
            for (Topology.Shard shard : view.reachable()) {
                SlotSet discard = view.contested(id).intersection(view.owned(shard.id(), id));
                SlotSet adopt = view.ownerless(id).intersection(view.placement().shareOf(shard.id()));
                if (!discard.isEmpty() || !adopt.isEmpty()) {
                    mover.require(shard, new ShardCommand.Repair(epoch, id, adopt, discard, newest));
                    changed = true;
                }
            }
        }
        if (!changed) {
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
