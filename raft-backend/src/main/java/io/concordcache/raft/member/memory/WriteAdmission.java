package io.concordcache.raft.member.memory;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.ratis.LogWriter;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replicated data within the memory budget, on the leader. An entry that does not fit is not appended: its sender retries if
 * eviction can make room, and gets {@code STORE_FULL} if not. A move evicts only with the operator's consent.
 * Thread-safe; does not block.
 */
public final class WriteAdmission implements LogWriter.Admission {
    private static final RateLimitedLogger REFUSALS =
            new RateLimitedLogger(LoggerFactory.getLogger(WriteAdmission.class), 1, Duration.ofMinutes(1));

    private final Supplier<@Nullable CacheState> leadingState;
    private final Supplier<DataLimit> limit;
    private final LongConsumer growing;
    private final MemoryBudget budget;

    /** Bytes of the admitted entries that are still in flight. Guarded by this. */
    private long pending;

    /**
     * @param leadingState supplies null unless this member is the leader and has applied all entries of earlier terms
     * @param growing called for each entry that adds data, with the bytes that it waits for; 0 if it fits
     */
    public WriteAdmission(
            Supplier<@Nullable CacheState> leadingState,
            Supplier<DataLimit> limit,
            LongConsumer growing,
            MemoryBudget budget) {
        this.leadingState = leadingState;
        this.limit = limit;
        this.growing = growing;
        this.budget = budget;
    }

    @Override
    public CompletableFuture<AppendResult> admit(
            LogEntry entry, Function<LogEntry, CompletableFuture<AppendResult>> append) {
        CacheState state = leadingState.get();
        return state == null ? append.apply(entry) : admit(state.loads().skipEarlierLoads(entry), state, append);
    }

    private CompletableFuture<AppendResult> admit(
            LogEntry entry, CacheState state, Function<LogEntry, CompletableFuture<AppendResult>> append) {
        WriteCost cost = new WriteCost(entry.commands(), state);
        long growth = cost.growth() + cost.smallGrowth();
        if (growth + cost.fills() + cost.peak() == 0) {
            return append.apply(entry);
        }
        DataLimit now = limit.get();
        long room = now.spaceLeft(cost, state);
        long shortfall;
        boolean keepsFills;
        synchronized (this) {
            shortfall = room == Long.MAX_VALUE ? 0 : pending - room;
            keepsFills = pending + growth + cost.fills() <= now.bytes() - now.used(state);
            pending += shortfall > 0 ? 0 : growth + (keepsFills ? cost.fills() : 0);
        }
        if (shortfall > 0) {
            return CompletableFuture.failedFuture(notAdmitted(entry, state, now, room, cost));
        }
        growing.accept(0);
        long admitted = growth + (keepsFills ? cost.fills() : 0);
        CompletableFuture<AppendResult> appended;
        try {
            appended = append.apply(keepsFills || cost.fills() == 0 ? entry : withoutFills(entry));
        } catch (RuntimeException e) {
            appended = CompletableFuture.failedFuture(e);
        }
        var _ = appended.whenComplete((logged, failure) -> release(admitted));
        return appended;
    }

    private synchronized void release(long admitted) {
        pending -= admitted;
    }

    private RuntimeException notAdmitted(LogEntry entry, CacheState state, DataLimit now, long room, WriteCost cost) {
        if (cost.mustNotEvict()) {
            return new RequestRejectedException(
                    RequestRejectedException.Reason.STORE_FULL,
                    "more slots do not fit without evicting entries: " + now.describe(state) + ", and moves stop at "
                            + DataLimit.format(DataLimit.forMoves(now.bytes()))
                            + ". Remove entries, raise memory.max and the heap, or accept the evictions with:"
                            + " concord shards rebalance --evict");
        }
        // A chunked command can also wait for others to finish; a small write is not held up by an abandoned one.
        long transfers = cost.peak() > 0 ? WriteCost.TRANSFER_COPIES * state.transferBytes() : 0;
        if (-room <= now.reclaimable(state) + transfers) {
            growing.accept(-room <= transfers ? 0 : Math.max(0, now.bytes() - now.used(state) - room));
            return new GroupCommit.NotAppendedException(
                    "the leader is evicting entries to make room within memory.max", null);
        }
        growing.accept(0);
        String message = "the store is full: this write needs "
                + DataLimit.format(Math.max(cost.peak(), cost.growth() + cost.smallGrowth())) + ", "
                + now.describe(state)
                + ", and eviction cannot make room. Remove entries, give caches max-entries or a time-to-live, or raise"
                + " memory.max and the heap";
        if (entry.commands().size() == 1) { // otherwise each command is retried separately
            budget.refused();
            REFUSALS.warn("{}: {}", "Refusing writes", message);
        }
        return new RequestRejectedException(RequestRejectedException.Reason.STORE_FULL, message);
    }

    /**
     * A soft lock must always be released. Without its fill the key stays empty, as it does after concurrent updates.
     */
    private static LogEntry withoutFills(LogEntry entry) {
        List<Command> commands = entry.commands().stream()
                .map(command -> command instanceof SoftLockCommand.SoftUnlock unlock
                        ? new SoftLockCommand.SoftUnlock(unlock.id(), List.of(), unlock.marks(), unlock.floors())
                        : command)
                .toList();
        return new LogEntry(entry.leaderMillis(), entry.client(), entry.sequence(), entry.acknowledged(), commands);
    }
}
