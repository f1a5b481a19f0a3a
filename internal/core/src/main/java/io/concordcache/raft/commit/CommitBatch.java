package io.concordcache.raft.commit;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.Tracing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The commands that share a log entry while {@link GroupCommit} has it in flight. Guarded by the {@code GroupCommit},
 * except for {@link #enter} and {@link #endSpan}.
 */
final class CommitBatch {
    /** A command that waits for its outcomes. */
    static final class PendingCommand extends CompletableFuture<List<Outcome>> {
        final Command command;
        final long size;
        final long deadlineNanos;
        final Tracing.@Nullable Place caller;
        /** Null if the command is not part of a write chain. */
        final @Nullable Succession succession;
        /** Whether it depends on an earlier write of the chain. */
        final boolean follows;
        /** Whether to send it in an entry of its own, because an entry that it shared was rejected. */
        boolean alone;

        PendingCommand(
                Command command,
                long size,
                long deadlineNanos,
                Tracing.@Nullable Place caller,
                @Nullable Succession succession) {
            this.caller = caller;
            this.succession = succession;
            this.follows = succession != null && succession.goesOn();
            this.command = command;
            this.size = size;
            this.deadlineNanos = deadlineNanos;
        }

        void completeWith(List<Outcome> outcomes) {
            if (succession != null) {
                succession.ended(outcomes.get(0));
            }
            complete(outcomes);
        }

        /** Called if the command will never be sent. */
        void dropped() {
            if (succession != null) {
                succession.breakOff();
            }
        }

        boolean isTimedOut(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }
    }

    LogEntry entry;
    List<PendingCommand> members;
    boolean attemptInFlight;
    /** Whether a failed attempt may have reached the log. */
    boolean doubtful;

    /** The thread that is sending the batch. Threads only compare it with themselves. */
    volatile @Nullable Thread sender;

    @Nullable
    Throwable lastFailure;
    /** Spans all attempts; null if no command is traced. */
    private volatile Tracing.@Nullable Step span;

    CommitBatch(LogEntry entry, List<PendingCommand> members) {
        this.entry = entry;
        this.members = members;
    }

    boolean isRegistration() {
        return entry.client().equals(ClientId.NONE);
    }

    /** Attributes the sending thread's work to this batch's span, instead of to the thread's own trace. */
    Tracing.@Nullable Scope enter(@Nullable Tracing tracing) {
        if (tracing == null) {
            return null;
        }
        Tracing.Step own = span;
        if (own == null) {
            List<Tracing.Place> callers = members.stream()
                    .map(pending -> pending.caller)
                    .filter(Objects::nonNull)
                    .toList();
            if (callers.isEmpty()) {
                return tracing.nowhere();
            }
            own = tracing.commit(callers, members.size());
            span = own;
        }
        return own.enter();
    }

    void endSpan(@Nullable Throwable failure) {
        Tracing.Step own = span;
        if (own != null) {
            own.end(failure);
        }
    }

    boolean mayBeInTheLog() {
        return attemptInFlight || doubtful;
    }

    /**
     * Removes and returns the commands that have timed out. Call it only while the entry is certainly not in the log.
     */
    List<PendingCommand> removeTimedOut(long nowNanos) {
        List<PendingCommand> late =
                members.stream().filter(pending -> pending.isTimedOut(nowNanos)).toList();
        if (!late.isEmpty()) {
            members = members.stream()
                    .filter(pending -> !pending.isTimedOut(nowNanos))
                    .toList();
            entry = new LogEntry(
                    entry.leaderMillis(), entry.client(), entry.sequence(), entry.acknowledged(), commands(members));
        }
        return late;
    }

    /**
     * Returns the commands for the log. A chained write refers to its predecessor by version, or by position if both
     * share the entry.
     */
    static List<Command> commands(List<PendingCommand> members) {
        List<Command> commands = new ArrayList<>(members.size());
        Map<Succession, Integer> places = new HashMap<>();
        for (PendingCommand pending : members) {
            Succession succession = pending.succession;
            if (succession == null || !(pending.command instanceof Command.Write write)) {
                commands.add(pending.command);
                continue;
            }
            Integer before = places.put(succession, commands.size());
            Condition latest = before == null
                    ? succession.latest()
                    : Condition.VersionIs.ofCommandBefore(commands.size() - before);
            commands.add(pending.follows ? write.when(latest) : write);
        }
        places.keySet().forEach(Succession::sent);
        return commands;
    }
}
