package io.concordcache.raft.client;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Learns the timestamp of a client's removals, which their outcomes lack, from a {@link ControlCommand.Tick} in the same log entry. Otherwise they
 * would seem to overlap its next transaction, whose values would be refused.
 */
final class RemovalTimestamps {
    private RemovalTimestamps() {}

    static CompletableFuture<Applied> append(
            LogEntry entry, Function<LogEntry, CompletableFuture<Applied>> send, LongConsumer stamps) {
        int count = entry.commands().size();
        if (count == 0 || !isRemoval(entry.commands().get(count - 1))) {
            return send.apply(entry);
        }
        List<Command> commands = new ArrayList<>(entry.commands());
        commands.add(new ControlCommand.Tick());
        return send.apply(new LogEntry(
                        entry.leaderMillis(), entry.client(), entry.sequence(), entry.acknowledged(), commands))
                .thenApply(applied -> {
                    if (applied.outcomes().size() <= count) {
                        return applied;
                    }
                    stamps.accept(applied.outcomes().get(count).get(0).afterVersion());
                    return new Applied(applied.result(), applied.outcomes().subList(0, count), applied.changes());
                });
    }

    private static boolean isRemoval(Command command) {
        return command instanceof Command.Clear
                || (command instanceof Command.Write write && write.then() instanceof Mutation.Remove)
                || (command instanceof Command.Batch batch
                        && batch.writes().stream().allMatch(RemovalTimestamps::isRemoval));
    }
}
