package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.SlotWriteTimes;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;

/** A step that keeps one owner for each slot when a shard's log is rolled back. See docs/adr/0044-shard-recovery.md. */
public sealed interface RecoveryStep extends ShardCommand {
    /** Stores the registry's groups on the home shard, or a copy of the topology and the registry on an added shard. */
    record Enroll(long epoch, Topology topology, ShardRegistry registry) implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().enroll(this, stamp);
        }
    }

    /** Stops serving and moving all slots until a {@link Confirm}. Needs no session, so it can be a leader's first entry. */
    record Suspend() implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().suspend(stamp);
        }
    }

    /**
     * Ends the suspension with this timestamp. A home shard's topology version jumps to the time in seconds, past the versions and shard
     * ids that a rollback may have lost.
     */
    record Confirm(long epoch, long suspension) implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().confirm(this, stamp);
        }
    }

    /** Changes nothing. The {@code beforeValue} is the {@link SlotWriteTimes} of these slots. */
    record ReadWriteTimes(long partitionId, SlotSet slots) implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(partitionId, part -> new Outcome(Outcome.Status.HELD, 0, part.writeTimes(slots), 0));
        }
    }

    /**
     * Gives the target of a move the {@link SlotWriteTimes} of the frozen slots, before their entries.
     *
     * @param floor the timestamp of the freeze if the source records no times; otherwise 0
     */
    record ImportWriteTimes(long epoch, long partitionId, long floor, SlotSet slots, Bytes times)
            implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.step(epoch, partitionId, part -> part.importWriteTimes(this));
        }
    }

    /** Deletes owned or staged slots of which another shard has a newer copy. Fails outside the suspension with this timestamp. */
    record Discard(long epoch, long suspension, long partitionId, SlotSet slots) implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().isSuspendedIn(epoch, suspension)
                    ? ledger.step(partitionId, part -> part.discard(slots, stamp, changes))
                    : ShardLedger.FAILED;
        }

        @Override
        public void touches(Command.Touched touched) {
            touched.cache(partitionId);
        }
    }

    /**
     * Replaces the topology of a home shard that was rolled back, and suspends it.
     *
     * @param replaced the step fails unless the current topology has this version
     * @param after the newest epoch of an added shard, which later epochs must exceed
     */
    record RestoreTopology(long replaced, long homeId, Topology topology, ShardRegistry registry, long after)
            implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().restoreTopology(this, stamp);
        }
    }

    /**
     * Recreates, without slots, a cache that the home shard lost in a rollback. The status is {@link Outcome.Status#NO_CACHE} if the cache
     * was destroyed instead, and failed if its name is in use.
     *
     * @param partition as an added shard has it; its epoch is ignored
     */
    record RestoreCache(Define partition) implements RecoveryStep {
        @Override
        public long after() {
            return Partition.idOf(partition.info().id());
        }

        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().restoreCache(partition, stamp);
        }
    }

    /** Sets {@link ShardRegistry#mayEvict} on the home shard. */
    record AllowEviction(boolean isAllowed) implements RecoveryStep {
        @Override
        public Outcome applyTo(ShardLedger ledger, long stamp, List<Change> changes) {
            return ledger.recovery().allowEviction(isAllowed);
        }
    }
}
