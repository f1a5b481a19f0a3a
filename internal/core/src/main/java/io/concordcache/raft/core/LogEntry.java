package io.concordcache.raft.core;

import io.concordcache.raft.core.value.ClientId;
import java.util.List;

/**
 * One entry of the replicated log: commands of one client, applied together and in order.
 *
 * @param leaderMillis the leader's wall clock when it accepted the entry, in milliseconds since the epoch
 * @param client the session; {@link ClientId#NONE} for an entry that only registers or suspends
 * @param sequence the entry's number in the session, from 1; a retry keeps its number and is applied once. 0 for
 *     {@link ClientId#NONE}, whose entries are not deduplicated
 * @param acknowledged the client has received the outcomes of all its entries up to this number and will not retry them
 */
public record LogEntry(long leaderMillis, ClientId client, long sequence, long acknowledged, List<Command> commands) {
    public LogEntry {
        boolean registers = client.equals(ClientId.NONE);
        if (registers
                ? sequence != 0 || acknowledged != 0
                : sequence < 1 || acknowledged < 0 || acknowledged >= sequence) {
            throw new IllegalArgumentException(
                    "invalid sequence number for " + client + ": " + sequence + ", acknowledged " + acknowledged);
        }
        commands = List.copyOf(commands);
        for (Command command : commands) {
            boolean suspends =
                    command instanceof Command.Sharding sharding && sharding.step() instanceof RecoveryStep.Suspend;
            if (command instanceof ControlCommand.Register != registers && !suspends) {
                throw new IllegalArgumentException(
                        "Register is the only command allowed without a session, and is not allowed in one: "
                                + command.getClass().getSimpleName());
            }
        }
    }

    /** Returns an entry that opens a session. */
    public static LogEntry registration(long leaderMillis) {
        return new LogEntry(leaderMillis, ClientId.NONE, 0, 0, List.of(new ControlCommand.Register()));
    }

    /** Returns an entry that suspends a shard. */
    public static LogEntry suspension() {
        return new LogEntry(0, ClientId.NONE, 0, 0, List.of(new Command.Sharding(new RecoveryStep.Suspend())));
    }

    /** Returns a copy with the given leader time. */
    public LogEntry at(long millis) {
        return new LogEntry(millis, client, sequence, acknowledged, commands);
    }
}
