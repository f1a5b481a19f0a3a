package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Role;
import java.util.List;

/**
 * A step of the shard protocol, which enters the log as a {@link Command.Sharding}. See docs/adr/0039-shards.md.
 *
 * <p>A step with an epoch fails unless that is the shard's current one, so a coordinator that has {@link Fence fenced} a shard knows that
 * no delayed step of an earlier round will change it. Steps are idempotent within their epoch, except {@link BeginRound} and
 * {@link Freeze}, which rely on the session's deduplication: a second freeze would hide the writes since a thaw.
 */
public sealed interface ShardCommand
        permits RecoveryStep,
                ShardCommand.SetTopology,
                ShardCommand.BeginRound,
                ShardCommand.Report,
                ShardCommand.Fence,
                ShardCommand.Leave,
                ShardCommand.Define,
                ShardCommand.Freeze,
                ShardCommand.Import,
                ShardCommand.Release,
                ShardCommand.Activate,
                ShardCommand.EndMove,
                ShardCommand.Repair,
                ShardCommand.Trim,
                ShardCommand.ClearSlots {
    /** Applies this step. Called by the state machine. */
    Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes);

    /** Reports the permissions that the sender needs. */
    default void needs(Needs needs) {
        needs.cluster();
    }

    /** Reports the partition whose reads this step may change, so that it is acknowledged only after leased copies are invalidated. */
    default void touches(Command.Touched touched) {
        // most steps change no read
    }

    /** Returns a timestamp of another shard that this shard's clock must have passed, or the step fails; 0 for none. */
    default long after() {
        return 0;
    }

    /** Replaces the topology, and makes an unclaimed group a home shard. Fails unless it is the next version. */
    record SetTopology(Topology topology) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.setTopology(topology, stamp);
        }
    }

    /** Starts a coordinator round on the home shard and fences that shard. The {@code afterVersion} is the epoch. */
    record BeginRound() implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.beginRound(stamp);
        }
    }

    /** Records on the home shard why the coordinator cannot make progress; empty if it can. */
    record Report(String problem) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.report(problem);
        }
    }

    /**
     * Raises a shard's epoch and thaws its frozen slots. Claims the group if it is unclaimed and has no caches, or has an older
     * id in this cluster and no slots; fails if it belongs to another cluster or has a newer epoch.
     */
    record Fence(long homeId, long shardId, long epoch) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.fence(this);
        }
    }

    /** Deletes the partitions of a shard that owns no slots, and leaves the group unclaimed. */
    record Leave(long epoch) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.leave(epoch, stamp, changes);
        }
    }

    /** Creates a partition without slots, or updates the bounds of the whole cache in an existing one, and from level 4 its changed expiry. */
    record Define(long epoch, CacheInfo info, long maxEntries, long maxBytes) implements ShardCommand {
        public Define {
            if (!Partition.isPartitionId(info.id())
                    || maxEntries < 1
                    || maxBytes < 1
                    || Amendment.of(info.definition()) != null) {
                throw new IllegalArgumentException("not the definition of a partition");
            }
        }

        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.define(this, stamp);
        }
    }

    /**
     * Begins a move, whose id is the epoch: the slots refuse writes until they are released or thawed, or the timeout has passed. Reads
     * and expiry go on. The {@code beforeValue} is the set of frozen slots.
     *
     * @param candidates the move takes the lowest of these that are owned and not soft-locked: at least one, and no more than fit {@code maxBytes}
     */
    record Freeze(long epoch, long partitionId, long target, SlotSet candidates, long maxBytes, long timeoutMillis)
            implements ShardCommand {
        public Freeze {
            if (timeoutMillis < 0) {
                throw new IllegalArgumentException("negative timeout: " + timeoutMillis + " ms");
            }
        }

        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.freeze(this, stamp));
        }
    }

    /**
     * Stages a chunk of the move whose id is the epoch, invisibly. Fails while another move is staged, or an earlier chunk is missing.
     *
     * @param index zero-based
     */
    record Import(long epoch, long partitionId, long source, SlotSet slots, int index, SlotChunk chunk)
            implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.stage(this));
        }
    }

    /**
     * Commits a move: the source deletes the entries and never serves the slots again. Fails unless they are still frozen, or released by
     * this move. The {@code afterVersion} is the timestamp of the first release.
     */
    record Release(long epoch, long partitionId, long move) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.release(move, stamp, changes));
        }

        @Override
        public void touches(Command.Touched touched) {
            touched.cache(partitionId);
        }
    }

    /**
     * Makes the target serve the staged slots. Send it only after a {@link Release} was acknowledged: until then a lease on the source may
     * serve them.
     *
     * @param after the timestamp of the release
     */
    record Activate(long epoch, long partitionId, long move, long after) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.activate(move, after, stamp, changes));
        }

        @Override
        public void touches(Command.Touched touched) {
            touched.cache(partitionId);
        }
    }

    /** Forgets a move: the source's record after the activation, or the target's staged entries if it can no longer be released. */
    record EndMove(long epoch, long partitionId, long move) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.endMove(move));
        }
    }

    /**
     * Repairs ownership after a shard lost data. Fails during a move.
     *
     * @param adopt slots without an owner, which begin empty
     * @param discard slots with several owners, whose entries are deleted
     * @param after the newest timestamp of any shard, so that versions keep growing
     */
    record Repair(long epoch, long partitionId, SlotSet adopt, SlotSet discard, long after) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.repair(this, stamp, changes));
        }

        @Override
        public void touches(Command.Touched touched) {
            touched.cache(partitionId);
        }
    }

    /** Makes the leader evict what moves have left above this shard's share of the bounds. Changes no replicated state itself. */
    record Trim(long partitionId) implements ShardCommand {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(partitionId, part -> part.trim(stamp));
        }
    }

    /**
     * A client's {@link Command.Clear} of those of the slots that this shard owns, which are the {@code beforeValue}. Thaws frozen slots.
     */
    record ClearSlots(long partitionId, SlotSet slots) implements ShardCommand {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, partitionId);
        }

        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(partitionId, part -> part.clear(slots, stamp, changes));
        }

        @Override
        public void touches(Command.Touched touched) {
            touched.cache(partitionId);
        }
    }
}
