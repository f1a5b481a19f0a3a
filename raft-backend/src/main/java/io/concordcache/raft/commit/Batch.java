package io.concordcache.raft.commit;

import io.concordcache.raft.core.ClientId;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Outcome;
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
 * The commands that share an entry of the log, while {@link GroupCommit} has it on its way. Guarded by that, but for {@link
 * #enter} and {@link #ended}.
 */
final class Batch {
    /** A command that waits for its outcomes. */
    static final class Pending extends CompletableFuture<List<Outcome>> {
        final Command command;
        final long size;
        final long deadlineNanos;
        final Tracing.@Nullable Place caller;
        /** Null if the command stands for itself. */
        final @Nullable Succession succession;
        /** Whether it follows another one of the succession. */
        final boolean follows;
        /** An entry was refused that had more in it than this: the others are not to suffer for it again. */
        boolean alone;

        Pending(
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

        void answered(List<Outcome> outcomes) {
            if (succession != null) {
                succession.ended(outcomes.get(0));
            }
            complete(outcomes);
        }

        /** It is never sent. */
        void dropped() {
            if (succession != null) {
                succession.breakOff();
            }
        }

        boolean isLate(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }
    }

    LogEntry entry;
    List<Pending> members;
    boolean underWay;
    /** Some attempt that has ended may have reached the log. */
    boolean doubtful;

    /** The thread that sends it just now. Each thread looks only whether it is itself. */
    volatile @Nullable Thread sender;

    @Nullable
    Throwable lastFailure;
    /** From the first attempt to the end; null if nobody of the members is in a trace. */
    private volatile Tracing.@Nullable Step span;

    Batch(LogEntry entry, List<Pending> members) {
        this.entry = entry;
        this.members = members;
    }

    boolean registers() {
        return entry.client().equals(ClientId.NONE);
    }

    /** What the thread that sends it does now is done for this batch, and for nobody else. */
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

    void ended(@Nullable Throwable failure) {
        Tracing.Step own = span;
        if (own != null) {
            own.end(failure);
        }
    }

    boolean mayBeInTheLog() {
        return underWay || doubtful;
    }

    /** Takes out those who are late, whom it then must not apply; only while it is surely not in the log. */
    List<Pending> takeLate(long nowNanos) {
        List<Pending> late =
                members.stream().filter(pending -> pending.isLate(nowNanos)).toList();
        if (!late.isEmpty()) {
            members = members.stream()
                    .filter(pending -> !pending.isLate(nowNanos))
                    .toList();
            entry = new LogEntry(
                    entry.leaderMillis(), entry.client(), entry.sequence(), entry.acknowledged(), commands(members));
        }
        return late;
    }

    /** What the log is told: who follows another one names its version, or its place if it comes with the same entry. */
    static List<Command> commands(List<Pending> members) {
        List<Command> commands = new ArrayList<>(members.size());
        Map<Succession, Integer> places = new HashMap<>();
        for (Pending pending : members) {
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
