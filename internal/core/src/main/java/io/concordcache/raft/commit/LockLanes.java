package io.concordcache.raft.commit;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics.CommitMetrics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The group commits that carry soft locks and unlocks, so that unrelated transactions do not queue behind each other. A command takes
 * the first idle lane, unless it must follow one with the same lock id. An unused lane has no session and no timer. Thread-safe.
 */
public final class LockLanes implements AutoCloseable {
    /** With this many entries in flight, further commands are batched. */
    static final int COUNT = 8;

    private final List<GroupCommit> lanes;

    /** The lane that was last chosen while all were busy. Guarded by this. */
    private int turn;

    public LockLanes(Supplier<GroupCommit> newCommit) {
        lanes = Stream.generate(newCommit).limit(COUNT).toList();
    }

    public void start() {
        lanes.forEach(GroupCommit::start);
    }

    /** As {@link GroupCommit#submit(Command, long)}, for a command of this lock. */
    CompletableFuture<List<Outcome>> submit(LockId id, Command command, long size) {
        StackHeadroomCheck.require();
        GroupCommit lane;
        CompletableFuture<List<Outcome>> outcomes;
        synchronized (this) {
            lane = laneFor(id);
            outcomes = lane.enqueue(command, size);
        }
        lane.sendQueued();
        return outcomes;
    }

    private GroupCommit laneFor(LockId id) {
        GroupCommit idle = null;
        for (GroupCommit lane : lanes) {
            if (!lane.hasIncomplete(any -> true)) {
                idle = idle == null ? lane : idle;
            } else if (lane.hasIncomplete(earlier -> id.equals(idOf(earlier)))) {
                return lane;
            }
        }
        if (idle != null) {
            return idle;
        }
        turn = (turn + 1) % COUNT;
        return lanes.get(turn);
    }

    static @Nullable LockId idOf(Command command) {
        return switch (command) {
            case SoftLockCommand.SoftLock lock -> lock.id();
            case SoftLockCommand.SoftUnlock unlock -> unlock.id();
            case SoftLockCommand.BeginUpdate begin -> begin.id();
            case SoftLockCommand.EndUpdate end -> end.id();
            default -> null;
        };
    }

    /** Returns the sum over the lanes and the store's other group commits. */
    public CommitMetrics metricsWith(GroupCommit... others) {
        return GroupCommit.totalMetrics(
                Stream.concat(lanes.stream(), Stream.of(others)).toArray(GroupCommit[]::new));
    }

    @Override
    public void close() {
        lanes.forEach(GroupCommit::close);
    }

    /** See {@link GroupCommit#closeBecause}. */
    public void closeBecause(StoreException reason) {
        lanes.forEach(lane -> lane.closeBecause(reason));
    }
}
