package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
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
 * Whether an entry that another JVM sent may get into the log. One that is larger than an entry may be would make the leader
 * step down, and the next that is asked (Ratis 3.3.0, {@code RaftLogBase.appendImpl}); one that cannot be applied would stop
 * every replica, again at each start.
 */
public final class LogEntryValidator {
    private LogEntryValidator() {}

    /**
     * Checks on the leader.
     *
     * @throws RequestRejectedException if it must not get into the log
     * @throws StoreUnavailableException if it may later
     */
    static void check(LogEntry entry, RatisStateMachine machine, MemberSettings settings) {
        long size = 0;
        for (Command command : entry.commands()) {
            size += CommandCodec.sizeBound(command);
            requireLevel(command, machine.state().level());
            if (command instanceof Command.Part part) {
                check(part, machine);
            }
        }
        if (size > settings.limits().logEntryBytes()) {
            throw new RequestRejectedException(
                    Reason.BATCH_TOO_LARGE,
                    "an entry of about " + size + " bytes for the log; the limit of the members is "
                            + settings.limits().logEntryBytes()
                            + " (setting limits.log-entry): give members and clients the same");
        }
    }

    /** @throws RequestRejectedException if some member may be unable to read the command */
    public static void requireLevel(Command command, int level) {
        if (command instanceof Command.SetLevel) {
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

    /** @throws RequestRejectedException if there are as many caches as there may be, and this would be one more */
    public static void requireRoom(Command.CreateCache create, CacheState state, MemberSettings settings) {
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
                    "a command of more than the " + SizeLimits.MAX_COMMAND_BYTES + " bytes that are allowed");
        }
        Command whole = part.isLast() ? completedBy(machine, part) : null;
        if (whole != null) {
            requireLevel(whole, machine.state().level());
        }
    }

    /**
     * The command that a last part completes, null for none. What is none must not get into the log: it would stop each
     * replica.
     *
     * @throws RequestRejectedException if it is none that may come in parts
     * @throws StoreUnavailableException if that cannot be told yet
     */
    static @Nullable Command completedBy(RatisStateMachine machine, Command.Part last) {
        Command whole;
        try {
            whole = machine.state().completedBy(last);
        } catch (CorruptDataException e) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "the parts are no command: " + e.getMessage());
        } catch (IllegalStateException e) {
            throw new StoreUnavailableException("not applied: " + e.getMessage(), e);
        }
        if (whole instanceof Command.Part || whole instanceof Command.Register || whole instanceof Command.RenewLease) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "this command never comes in parts");
        }
        return whole;
    }
}
