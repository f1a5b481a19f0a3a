package io.concordcache.raft.commit;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The write path of members and clients: checks commands against the size limits, splits large ones into chunks, and
 * passes them to {@link GroupCommit}.
 */
public final class WritePipeline {
    private final GroupCommit commit;
    private final @Nullable LockLanes lanes;
    private final SizeLimits limits;
    private final Duration operationTimeout;
    private final Observers observers;

    /** @param lanes null on a single node, where an entry takes no round trip */
    public WritePipeline(
            GroupCommit commit,
            @Nullable LockLanes lanes,
            SizeLimits limits,
            Duration operationTimeout,
            Observers observers) {
        this.observers = observers;
        this.commit = commit;
        this.lanes = lanes;
        this.limits = limits;
        this.operationTimeout = operationTimeout;
    }

    public CompletableFuture<List<Outcome>> submit(Command command) {
        return observers.writing(
                () -> send(command instanceof SoftLockCommand.SoftUnlock unlock ? trimFloors(unlock) : command));
    }

    /**
     * Keeps only as many version floors as fit into one log entry, if there are no fills. That is the last resort of a
     * lock holder, and a full store may refuse a chunked command.
     */
    private SoftLockCommand.SoftUnlock trimFloors(SoftLockCommand.SoftUnlock unlock) {
        if (!unlock.fills().isEmpty()) {
            return unlock;
        }
        List<SoftLockCommand.VersionFloor> floors = unlock.floors();
        long excess = CommandCodec.sizeBound(unlock) - commandBytes();
        int first = 0;
        while (excess > 0 && first < floors.size()) {
            excess -= CommandCodec.sizeBound(floors.get(first++));
        }
        return first == 0
                ? unlock
                : new SoftLockCommand.SoftUnlock(
                        unlock.id(), List.of(), unlock.marks(), floors.subList(first, floors.size()));
    }

    /** Queues all commands before it sends any. */
    public List<CompletableFuture<List<Outcome>>> submitAll(List<? extends Command> commands) {
        StackHeadroomCheck.require();
        try {
            return commands.stream()
                    .map(command -> observers.writing(() -> enqueue(command)))
                    .toList();
        } finally {
            commit.sendQueued();
        }
    }

    private CompletableFuture<List<Outcome>> enqueue(Command command) {
        try {
            long size = checkedSize(command);
            return size <= commandBytes() ? commit.enqueue(command, size) : submitInChunks(command);
        } catch (RequestRejectedException | StoreUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** As {@link io.concordcache.raft.store.CacheStore#submit(Command.Write, Succession)}. */
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return CommandCodec.sizeBound(write) <= commandBytes() && !succession.isInTurn()
                ? succession.atOnce(observers.writing(() -> send(write, succession)))
                : succession.inTurn(write, this::submit);
    }

    private CompletableFuture<List<Outcome>> send(Command.Write write, Succession succession) {
        try {
            return commit.submit(write, checkedSize(write), succession);
        } catch (RequestRejectedException | StoreUnavailableException e) {
            succession.breakOff();
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<List<Outcome>> send(Command command) {
        return sendInLane(command, command instanceof SoftLockCommand.SoftUnlock ? null : LockLanes.idOf(command));
    }

    /** @param lane null for the common queue */
    private CompletableFuture<List<Outcome>> sendInLane(Command command, @Nullable LockId lane) {
        try {
            long size = checkedSize(command);
            if (size > commandBytes()) {
                return submitInChunks(command);
            }
            return lanes == null || lane == null ? commit.submit(command, size) : lanes.submit(lane, command, size);
        } catch (RequestRejectedException | StoreUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the size of the largest command that fits into one log entry. */
    int commandBytes() {
        return limits.commandBytes();
    }

    private CompletableFuture<List<Outcome>> submitInChunks(Command command) {
        ByteBuffer all = CommandCodec.encodeLargeCommand(command);
        int size = commandBytes() - CommandCodec.OVERHEAD;
        int count = (all.limit() + size - 1) / size;
        CompletableFuture<List<Outcome>> last = CompletableFuture.completedFuture(List.of());
        for (int i = 0; i < count; i++) {
            int index = i;
            last = last.thenCompose(before -> submitChunk(index, count, chunk(all, index, size), before));
        }
        return last;
    }

    /** Copies a chunk only when it is sent, so that the whole command is not held twice. */
    private static Bytes chunk(ByteBuffer all, int index, int size) {
        byte[] part = new byte[Math.min(size, all.limit() - index * size)];
        all.get(index * size, part);
        return Bytes.wrap(part);
    }

    private CompletableFuture<List<Outcome>> submitChunk(int index, int count, Bytes content, List<Outcome> before) {
        if (index > 0 && !before.get(0).held()) {
            return CompletableFuture.failedFuture(new StoreUnavailableException(
                    "not applied: the chunks of a large write did not arrive within a minute of each other; retry"));
        }
        long transfer = index == 0 ? 0 : before.get(0).afterVersion();
        Command.Part part = new Command.Part(transfer, index, count, content);
        return commit.submit(part, CommandCodec.sizeBound(part));
    }

    private long checkedSize(Command command) {
        if (command instanceof Command.Write write) {
            check(write);
        } else if (command instanceof Command.Batch batch) {
            batch.writes().forEach(this::check);
        } else if (command instanceof SoftLockCommand.BeginUpdate begin && !begin.wholeCache()) {
            begin.keys().forEach(this::checkKey);
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            end.writes().forEach(this::check);
        } else if (command instanceof SoftLockCommand.SoftLock lock) {
            lock.slots().forEach(slot -> checkKey(slot.key()));
            lock.prefixes().forEach(prefix -> checkKey(prefix.prefix()));
        } else if (command instanceof SoftLockCommand.SoftUnlock unlock) {
            unlock.fills().forEach(fill -> checkValue(fill.value()));
        } else if (command instanceof LoadCommand.PutFromLoad put) {
            checkKey(put.slot().key());
            checkValue(put.value());
        }
        long size = CommandCodec.sizeBound(command);
        if (size > SizeLimits.MAX_COMMAND_BYTES) {
            throw new RequestRejectedException(
                    Reason.BATCH_TOO_LARGE,
                    "about " + size + " bytes in one call; the limit is " + SizeLimits.MAX_COMMAND_BYTES
                            + ": write fewer entries at a time");
        }
        return size;
    }

    private void check(Command.Write write) {
        if (write.then()
                instanceof Mutation.Put put) { // no entry with an oversized key exists, so removals need no check
            checkKey(write.key());
            checkValue(put.value());
        }
    }

    private void checkKey(Bytes key) {
        if (key.length() > limits.keyBytes()) {
            throw new RequestRejectedException(
                    Reason.KEY_TOO_LARGE,
                    "a key of " + key.length() + " bytes; the limit is " + limits.keyBytes() + " (setting limits.key)");
        }
    }

    private void checkValue(Bytes value) {
        if (value.length() > limits.valueBytes()) {
            throw new RequestRejectedException(
                    Reason.VALUE_TOO_LARGE,
                    "a value of " + value.length() + " bytes; the limit is " + limits.valueBytes()
                            + " (setting limits.value)");
        }
    }

    /** An unlock takes a lane only here. If its caller did not wait, that caller's next eviction could overtake it. */
    public Outcome execute(Command command) {
        CompletableFuture<List<Outcome>> outcomes =
                lanes != null && command instanceof SoftLockCommand.SoftUnlock unlock && !followsWriteOfFill(unlock)
                        ? observers.writing(() -> sendInLane(trimFloors(unlock), unlock.id()))
                        : submit(command);
        return Answers.await(outcomes, operationTimeout).get(0);
    }

    /** Returns whether an earlier command might remove a value of the unlock, if it were overtaken. A late load is only refused. */
    private boolean followsWriteOfFill(SoftLockCommand.SoftUnlock unlock) {
        if (!commit.hasIncomplete(earlier -> !(earlier instanceof LoadCommand.PutFromLoad))) {
            return false;
        }
        Set<Slot> filled =
                unlock.fills().stream().map(SoftLockCommand.Fill::slot).collect(Collectors.toSet());
        return commit.hasIncomplete(earlier -> mayRemove(earlier, filled));
    }

    private static boolean mayRemove(Command command, Set<Slot> slots) {
        if (command instanceof Command.Write write) {
            return slots.contains(new Slot(write.cacheId(), write.key()));
        }
        if (command instanceof Command.Batch batch) {
            return batch.writes().stream().anyMatch(write -> mayRemove(write, slots));
        }
        return command instanceof LoadCommand.Invalidate invalidate
                ? slots.contains(invalidate.slot())
                : command instanceof Command.Clear;
    }

    /** As {@link #execute}, for a command that only a read needs, and so within its {@link ReadDeadline}. */
    public Outcome executeForRead(Command command) {
        ReadDeadline.check();
        CompletableFuture<List<Outcome>> outcomes = ReadDeadline.exempt(() -> submit(command));
        var _ = ReadDeadline.limit(outcomes, operationTimeout.toNanos());
        return Answers.await(outcomes, operationTimeout).get(0);
    }

    public List<Outcome> executeAll(Command.Batch batch) {
        return Answers.await(submit(batch), operationTimeout);
    }
}
