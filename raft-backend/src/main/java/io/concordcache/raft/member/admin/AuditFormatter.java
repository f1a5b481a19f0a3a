package io.concordcache.raft.member.admin;

import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes administrative requests and commands for the audit log. */
public final class AuditFormatter {
    private AuditFormatter() {}

    /** An administrative action and the index of its command in a log entry. */
    public record Action(int command, String description) {}

    /** Runs the action and writes its result to the audit log. */
    public static void runAudited(String who, String from, String what, Runnable action) {
        try {
            action.run();
        } catch (StoreException e) {
            AuditLog.log(who, from, what, failed(e));
            throw e;
        }
        AuditLog.log(who, from, what, "done");
    }

    public static String failed(StoreException e) {
        return "failed: " + e.getMessage();
    }

    /** Describes a request; returns null if it is not administrative. */
    public static @Nullable String describe(Request request) {
        if (request instanceof Request.AddMember add) {
            return "add member " + add.member();
        } else if (request instanceof Request.RemoveMember remove) {
            return "remove member " + remove.id();
        } else if (request instanceof Request.ReplaceVoter replace) {
            return "replace voter " + replace.id();
        } else if (request instanceof Request.RaiseLevel raise) {
            return "raise the feature level to " + raise.target();
        } else if (request instanceof Request.Recover) {
            return "recover without the lost members";
        } else if (request instanceof Request.Transfer transfer) {
            return "transfer leadership to " + (transfer.id().isEmpty() ? "any" : transfer.id());
        } else if (request instanceof Request.Snapshot snapshot) {
            return "snapshot of " + (snapshot.id().isEmpty() ? "all" : snapshot.id());
        } else if (request instanceof Request.Backup) {
            return "backup";
        }
        return null;
    }

    /** Returns the administrative actions among the commands of an entry. */
    public static List<Action> actions(List<Command> commands, CacheState state) {
        List<Action> found = List.of();
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            String what = command instanceof Command.CreateCache create
                    ? created(create.definition())
                    : command instanceof Command.DestroyCache destroy
                            ? destroyed(state, destroy.cacheId())
                            : command instanceof Command.Clear clear
                                    ? "clear cache " + name(state, clear.cacheId())
                                    : null;
            if (what != null) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add(new Action(i, what));
            }
        }
        return found;
    }

    private static String created(CacheDefinition definition) {
        String amended = Amendment.of(definition);
        return amended == null ? "create cache " + definition.name() : "change cache " + amended;
    }

    /** Returns null for the removal of a superseded definition update. */
    private static @Nullable String destroyed(CacheState state, long cacheId) {
        CacheInfo cache = state.cache(cacheId);
        return cache != null && Amendment.of(cache.definition()) != null
                ? null
                : "destroy cache " + name(state, cacheId);
    }

    private static String name(CacheState state, long cacheId) {
        CacheInfo cache = state.cache(cacheId);
        return cache == null ? String.valueOf(cacheId) : cache.definition().name();
    }

    /** Summarizes the result of an action. */
    public static String result(Applied applied, Action action) {
        return switch (applied.result()) {
            case APPLIED, REPEATED ->
                switch (applied.outcomes().get(action.command()).get(0).status()) {
                    case HELD -> "done";
                    case FAILED -> "failed: it already exists";
                    case LOCKED -> "failed: locked";
                    case MOVED -> "failed: on another shard";
                    case NO_CACHE -> "failed: there is no such cache";
                };
            case FORGOTTEN, CLIENT_UNKNOWN -> "failed: the session is no longer known";
        };
    }
}
