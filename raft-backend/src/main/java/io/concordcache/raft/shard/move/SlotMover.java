package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.store.StoreException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Performs and recovers the moves of one round, between shards that the round has fenced. */
final class SlotMover {
    private final ShardPort port;
    private final long epoch;

    SlotMover(ShardPort port, long epoch) {
        this.port = port;
        this.epoch = epoch;
    }

    /** Ends a round early; the next one recovers. */
    static final class StepFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        StepFailedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    Outcome execute(Topology.Shard shard, Command command) {
        return at(shard, () -> port.execute(shard, command));
    }

    /** Applies a step that must succeed. */
    Outcome require(Topology.Shard shard, ShardCommand step) {
        Outcome outcome = execute(shard, new Command.Sharding(step));
        if (!outcome.held()) {
            throw new StepFailedException(
                    "shard '" + shard.name() + "' refused the step "
                            + step.getClass().getSimpleName()
                            + (step instanceof ShardCommand.Freeze
                                    ? "; slots move only while no transaction has a soft lock in them, so it is retried"
                                    : ""),
                    null);
        }
        return outcome;
    }

    /** Runs a call, and names the shard in its failure. */
    static <T extends @Nullable Object> T at(Topology.Shard shard, Supplier<T> call) {
        try {
            return call.get();
        } catch (StoreException e) {
            throw new StepFailedException("shard '" + shard.name() + "': " + e.getMessage(), e);
        }
    }

    /** Slots that should move. */
    record Move(long partitionId, Topology.Shard source, Topology.Shard target, SlotSet slots) {}

    /** Moves some of the slots. */
    void move(ClusterView view, Move move, MoveLimits limits) {
        long partitionId = move.partitionId;
        Topology.Shard source = move.source;
        Topology.Shard target = move.target;
        Outcome frozen = require(
                source,
                new ShardCommand.Freeze(
                        epoch, partitionId, target.id(), move.slots, limits.maxBytes(), limits.freezeMillis()));
        try {
            SlotSet slots = SlotSet.of(frozen.beforeValue());
            Bytes times = require(source, new RecoveryStep.ReadWriteTimes(partitionId, slots))
                    .beforeValue();
            require(
                    target,
                    new RecoveryStep.ImportWriteTimes(
                            epoch, partitionId, 0, slots, times == null ? Bytes.EMPTY : times));
            copy(partitionId, source, target, slots);
        } catch (StepFailedException e) {
            require(source, new ShardCommand.EndMove(epoch, partitionId, epoch)); // safe: no release was sent
            throw e;
        }
        commit(partitionId, epoch, source, target);
    }

    private void copy(long partitionId, Topology.Shard source, Topology.Shard target, SlotSet slots) {
        Bytes last = null;
        for (int index = 0; index == 0 || last != null; index++) {
            Bytes after = last;
            SlotChunk chunk =
                    SlotMover.<@Nullable SlotChunk>at(source, () -> port.export(source, partitionId, epoch, after));
            if (chunk == null) {
                throw new StepFailedException("shard '" + source.name() + "' cancelled a move", null);
            }
            List<SlotChunk.KeyedEntry> entries = chunk.entries();
            require(target, new ShardCommand.Import(epoch, partitionId, source.id(), slots, index, chunk));
            // A large chunk enters the log in parts, which wait for no fsync, so the last one must be empty.
            if (entries.isEmpty() && !chunk.locks().isEmpty()) {
                SlotChunk empty = new SlotChunk(List.of(), List.of());
                require(target, new ShardCommand.Import(epoch, partitionId, source.id(), slots, index + 1, empty));
            }
            last = entries.isEmpty() ? null : entries.get(entries.size() - 1).key();
        }
    }

    /**
     * Completes a move that is fully staged. The release is sent even if it is known to be applied, because only its acknowledgement shows
     * that no lease on the source serves the slots.
     */
    private void commit(long partitionId, long move, Topology.Shard source, Topology.Shard target) {
        long released = require(source, new ShardCommand.Release(epoch, partitionId, move))
                .afterVersion();
        require(target, new ShardCommand.Activate(epoch, partitionId, move, released));
        require(source, new ShardCommand.EndMove(epoch, partitionId, move));
    }

    /**
     * Completes or cancels one move that an earlier round left; returns false if there is none whose shards have responded. The fence has
     * thawed every move that was not released, so an outgoing move is committed.
     */
    boolean recover(ClusterView view, long partitionId) {
        for (Topology.Shard shard : view.reachable()) {
            Partition partition = view.partition(shard.id(), partitionId);
            Partition.Outgoing outgoing = partition == null ? null : partition.outgoing();
            Partition.Incoming incoming = partition == null ? null : partition.incoming();
            if (outgoing != null && isKnown(view, outgoing.target())) {
                Topology.Shard target = view.topology().shard(outgoing.target());
                Partition there = view.partition(outgoing.target(), partitionId);
                Partition.Incoming staged = there == null ? null : there.incoming();
                if (target != null && staged != null && staged.move() == outgoing.move()) {
                    commit(partitionId, outgoing.move(), shard, target);
                } else {
                    // If the target lost the slots, a repair may recreate them next, and no lease on the source may
                    // serve them then.
                    require(shard, new ShardCommand.Release(epoch, partitionId, outgoing.move()));
                    require(shard, new ShardCommand.EndMove(epoch, partitionId, outgoing.move()));
                }
                return true;
            }
            if (incoming != null && isKnown(view, incoming.source())) {
                Partition there = view.partition(incoming.source(), partitionId);
                Partition.Outgoing released = there == null ? null : there.outgoing();
                if (released == null || released.move() != incoming.move()) {
                    require(shard, new ShardCommand.EndMove(epoch, partitionId, incoming.move()));
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a shard has responded, or is gone for good. */
    private static boolean isKnown(ClusterView view, long shardId) {
        Topology.Shard shard = view.topology().shard(shardId);
        return shard == null
                || shard.state() == Topology.State.LOST
                || view.states().containsKey(shardId);
    }
}
