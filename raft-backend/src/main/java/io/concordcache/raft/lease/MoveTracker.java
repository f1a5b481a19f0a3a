package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines the slots that a release or an activation changes, from the earlier steps of its move in the log. A move has one freeze, and
 * all its imports name the same slots, so this also holds if the log is truncated. Not thread-safe.
 */
final class MoveTracker {
    /** A move, and a superset of its slots. */
    record Move(long id, long partitionId, SlotSet slots) {}

    private @Nullable Move last;

    /** Records the exact slots of a move, of which its freeze names only the candidates. */
    void frozen(long partitionId, Partition.Outgoing move) {
        last = new Move(move.move(), partitionId, move.slots());
    }

    /** Observes the next command. Returns the move that it releases or activates; null if {@link Command#touches} must be used. */
    @Nullable
    Move observe(Command command) {
        ShardCommand step = command instanceof Command.Sharding sharding ? sharding.step() : null;
        if (step instanceof ShardCommand.Freeze freeze) {
            last = new Move(freeze.epoch(), freeze.partitionId(), freeze.candidates());
        } else if (step instanceof ShardCommand.Import stage) {
            last = new Move(stage.epoch(), stage.partitionId(), stage.slots());
        } else if (step instanceof ShardCommand.Release release) {
            return find(release.move(), release.partitionId());
        } else if (step instanceof ShardCommand.Activate activate) {
            return find(activate.move(), activate.partitionId());
        }
        return null;
    }

    private @Nullable Move find(long id, long partitionId) {
        return last != null && last.id == id && last.partitionId == partitionId ? last : null;
    }
}
