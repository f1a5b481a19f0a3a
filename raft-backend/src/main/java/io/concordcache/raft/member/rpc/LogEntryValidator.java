package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.CorruptDataException;
import org.jspecify.annotations.Nullable;

/**
 * Validates entries from other JVMs before they are appended. An oversized entry would make the leader step down, and
 * then each leader that it is retried on (Ratis 3.3.0, {@code RaftLogBase.appendImpl}). An entry that cannot be applied
 * would stop every replica, and again after each restart.
 */
public final class LogEntryValidator {
    private LogEntryValidator() {}

    /**
     * Validates an entry on the leader.
     *
     * @throws RequestRejectedException if it must not be appended
     * @throws StoreUnavailableException if it cannot be validated yet
     */
    static void check(LogEntry entry, RatisStateMachine machine, MemberSettings settings) {
        long size = 0;
        for (Command command : entry.commands()) {
            size += CommandCodec.sizeBound(command);
            requireAllowed(command, machine.state().level(), machine.state());
            if (command instanceof Command.Part part) {
                check(part, machine);
            }
        }
        if (size > settings.limits().logEntryBytes()) {
            throw new RequestRejectedException(
                    Reason.BATCH_TOO_LARGE,
                    "a log entry of about " + size + " bytes exceeds the members' limit of "
                            + settings.limits().logEntryBytes()
                            + " (setting limits.log-entry): use the same value on members and clients");
        }
    }

    /**
     * Checks that the feature level and the shards allow a command.
     *
     * @throws RequestRejectedException if they do not
     */
    public static void requireAllowed(Command command, int level, CacheState state) {
        requireLevel(command, level);
        ShardRules.check(command, state);
    }

    /**
     * Checks that the feature level allows a command.
     *
     * @throws RequestRejectedException if some member may be unable to read the command
     */
    public static void requireLevel(Command command, int level) {
        if (command instanceof ControlCommand.SetLevel) {
            throw new RequestRejectedException(
                    Reason.NOT_UNDERSTOOD, "only the leader raises the feature level; run: concord upgrade finalize");
        }
        if (command.level() > level) {
            throw new RequestRejectedException(
                    Reason.NOT_UNDERSTOOD,
                    "the command needs feature level " + command.level() + ", but the cluster is at " + level
                            + "; run: concord upgrade finalize");
        }
    }

    /**
     * Checks that another cache may be created.
     *
     * @throws RequestRejectedException if creating this cache would exceed the limit on the number of caches
     */
    public static void checkCacheLimit(ControlCommand.CreateCache create, CacheState state, MemberSettings settings) {
        int limit = settings.security().limits().caches();
        String amended = Amendment.of(create.definition());
        String name = amended == null ? create.definition().name() : amended;
        if (state.count() >= limit && state.cache(name) == null) {
            throw new RequestRejectedException(
                    Reason.TOO_MANY_CACHES,
                    "not created: there are " + state.count() + " caches, and limits.caches is " + limit
                            + "; destroy some, or raise it on each member");
        }
    }

    private static void check(Command.Part part, RatisStateMachine machine) {
        if (machine.state().bytesWith(part) > SizeLimits.MAX_COMMAND_BYTES) {
            throw new RequestRejectedException(
                    Reason.BATCH_TOO_LARGE,
                    "the command exceeds the limit of " + SizeLimits.MAX_COMMAND_BYTES + " bytes");
        }
        Command whole = part.isLast() ? completedBy(machine, part) : null;
        if (whole != null) {
            requireAllowed(whole, machine.state().level(), machine.state());
        }
    }

    /**
     * Returns the command that a last chunk completes, or null if there is none. An invalid command must not be
     * appended, because it would stop every replica.
     *
     * @throws RequestRejectedException if the command is invalid or cannot be chunked
     * @throws StoreUnavailableException if that cannot be determined yet
     */
    static @Nullable Command completedBy(RatisStateMachine machine, Command.Part last) {
        Command whole;
        try {
            whole = machine.state().completedBy(last);
        } catch (CorruptDataException e) {
            throw new RequestRejectedException(
                    Reason.NOT_UNDERSTOOD, "the chunks do not form a valid command: " + e.getMessage());
        } catch (IllegalStateException e) {
            throw new StoreUnavailableException("not applied: " + e.getMessage(), e);
        }
        if (whole instanceof Command.Part
                || whole instanceof ControlCommand.Register
                || whole instanceof ControlCommand.RenewLease) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "this command cannot be sent in chunks");
        }
        return whole;
    }
}
