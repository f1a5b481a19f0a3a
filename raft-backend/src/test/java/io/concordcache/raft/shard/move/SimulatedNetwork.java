package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Carries the coordinators' calls. It loses, delays and duplicates them, and lets other events happen before each. */
final class SimulatedNetwork {
    /** Ends a coordinator's round without any cleanup. */
    static final class CoordinatorCrash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A command of the round with this epoch. */
    private record Message(SimulatedShard to, Command command, long epoch) {
        ShardCommand step() {
            return command instanceof Command.Sharding sharding ? sharding.step() : null;
        }
    }

    private final SimulatedCluster cluster;
    private final Runnable otherEvents;
    private final List<Message> delayed = new ArrayList<>();

    private final List<Message> sent = new ArrayList<>();

    /** The probability that a call fails. */
    int faultPercent;

    SimulatedNetwork(SimulatedCluster cluster, Runnable otherEvents) {
        this.cluster = cluster;
        this.otherEvents = otherEvents;
    }

    /** Returns the port of one round. */
    ShardPort newPort() {
        return new Port();
    }

    /** Delivers a delayed command, if there is one. */
    void deliverLate() {
        if (!delayed.isEmpty()) {
            cluster.log(() -> "late:");
            cluster.count("late steps", 1);
            deliver(delayed.remove(cluster.random.nextInt(delayed.size())));
        }
    }

    /** Delivers the steps of all rounds again, except the fences. Call it after a round without steps. */
    void replayOldSteps() {
        cluster.log(() -> "replay:");
        sent.forEach(this::deliver);
    }

    /** Drops the delayed commands to a shard whose sessions are gone with its log. */
    void disconnect(SimulatedShard shard) {
        delayed.removeIf(message -> message.to.equals(shard));
        sent.removeIf(message -> message.to.equals(shard));
    }

    private boolean breaks(BrokenRule rule) {
        return cluster.broken == rule;
    }

    private Outcome deliver(Message message) {
        SimulatedShard shard = message.to;
        ShardCommand step = message.step();
        ShardIdentity identity = shard.identity();
        if (breaks(BrokenRule.FENCE_REFUSES_OLD_EPOCHS) && message.epoch != 0 && message.epoch < identity.epoch()) {
            shard.tamper("shard", arguments -> arguments[0] = inEpoch(identity, message.epoch));
        } else if (breaks(BrokenRule.FENCE_THAWS)
                && step instanceof ShardCommand.Fence fence
                && fence.shardId() == identity.shardId()
                && fence.epoch() > identity.epoch()) {
            shard.tamper("shard", arguments -> arguments[0] = inEpoch(identity, fence.epoch()));
        } else if (breaks(BrokenRule.RELEASE_ONLY_WHILE_FROZEN) && step instanceof ShardCommand.Release release) {
            Partition.Outgoing move = shard.outgoing(release.partitionId());
            if (move != null && move.move() == release.move() && move.released() == 0) {
                cluster.refreeze(shard, release.partitionId(), move);
            }
        } else if (breaks(BrokenRule.TARGET_CLOCK_PASSES_RELEASE) && step instanceof ShardCommand.Activate activate) {
            return cluster.apply(
                    shard, new ShardCommand.Activate(activate.epoch(), activate.partitionId(), activate.move(), 0));
        } else if (breaks(BrokenRule.ACTIVATION_REFUSES_LOADS) && step instanceof ShardCommand.Activate) {
            Map<Object, Object> written = new TreeMap<>();
            shard.tamper("absentKey", arguments -> written.put(arguments[0], arguments[1]));
            Outcome outcome = cluster.apply(shard, step);
            shard.tamper("absentKey", arguments -> arguments[1] = written.getOrDefault(arguments[0], 1L));
            return outcome;
        }
        return cluster.apply(shard, message.command);
    }

    private static ShardIdentity inEpoch(ShardIdentity identity, long epoch) {
        return new ShardIdentity(identity.homeId(), identity.shardId(), epoch, identity.topology(), identity.problem());
    }

    private final class Port implements ShardPort {
        private long epoch;

        private SimulatedShard reach(Topology.Shard address) {
            otherEvents.run();
            SimulatedShard shard = cluster.find(address);
            if (cluster.chance(faultPercent) && cluster.chance(cluster.isMoving() ? 100 : 20)) {
                cluster.count("crashes", 1);
                throw new CoordinatorCrash();
            }
            if (shard.isDown || (cluster.chance(faultPercent) && cluster.chance(25))) {
                throw new StoreUnavailableException("no quorum");
            }
            return shard;
        }

        @Override
        public Outcome execute(Topology.Shard address, Command command) {
            Message message = new Message(reach(address), command, epoch);
            ShardCommand step = message.step();
            if (message.to.isFull && step instanceof ShardCommand.Import) {
                throw new RequestRejectedException(RequestRejectedException.Reason.STORE_FULL, "the store is full");
            }
            if (breaks(BrokenRule.RECOVERY_REPEATS_RELEASE) && step instanceof ShardCommand.Release release) {
                Partition.Outgoing move = message.to.outgoing(release.partitionId());
                if (move != null && move.move() == release.move() && move.released() != 0) {
                    return new Outcome(Outcome.Status.HELD, 0, null, move.released());
                }
            }
            if (breaks(BrokenRule.FORGOTTEN_CACHES_RETURN) && step instanceof RecoveryStep.RestoreCache) {
                return new Outcome(Outcome.Status.NO_CACHE, 0, null, 0);
            }
            boolean isFence = step instanceof ShardCommand.BeginRound || step instanceof ShardCommand.Fence;
            if (!isFence && !(step instanceof RecoveryStep.Suspend)) {
                sent.add(message);
            }
            if (cluster.chance(isFence ? faultPercent : 4 * faultPercent)) {
                return timeOut(message);
            }
            Outcome outcome = deliver(message);
            if (step instanceof ShardCommand.BeginRound) {
                epoch = outcome.afterVersion();
            } else if (step instanceof ShardCommand.Release release && outcome.held()) {
                message.to.leased.remove(release.partitionId());
            }
            // Sessions deduplicate all steps, but only a freeze depends on it.
            boolean mayRepeat = !(step instanceof ShardCommand.Freeze);
            if (mayRepeat && cluster.chance(isFence ? faultPercent : 5 * faultPercent)) {
                delayed.add(message);
            }
            return outcome;
        }

        private Outcome timeOut(Message message) {
            if (cluster.chance(50)) {
                delayed.add(message);
            } else {
                Outcome outcome = deliver(message);
                if (breaks(BrokenRule.ACTIVATE_AFTER_ACKNOWLEDGED_RELEASE)
                        && message.step() instanceof ShardCommand.Release) {
                    return outcome;
                }
            }
            throw new OutcomeUnknownException("timed out");
        }

        @Override
        public ShardState state(Topology.Shard address) {
            return RecoveryCanaries.distort(cluster, reach(address).describe());
        }

        @Override
        public SlotChunk export(Topology.Shard address, long partitionId, long move, Bytes after) {
            SlotChunk chunk = reach(address).export(partitionId, move, after, 1 + cluster.random.nextInt(600));
            return chunk != null && breaks(BrokenRule.LOCKS_MOVE) ? new SlotChunk(chunk.entries(), List.of()) : chunk;
        }
    }
}
