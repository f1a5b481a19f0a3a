package io.concordcache.raft.member.admin;

import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Describes administrative requests and commands for the audit log. */
public final class AuditFormatter {
    private AuditFormatter() {}

    /**
     * An administrative action and the index of its command in a log entry.
     *
     * @param conflict why the command fails, if its condition does not hold
     */
    public record Action(int command, String description, String conflict) {}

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
        if (request instanceof AdminRequest.AddMember add) {
            return "add member " + add.member();
        } else if (request instanceof AdminRequest.RemoveMember remove) {
            return "remove member " + remove.id();
        } else if (request instanceof AdminRequest.ReplaceVoter replace) {
            return "replace voter " + replace.id();
        } else if (request instanceof AdminRequest.RaiseLevel raise) {
            return "raise the feature level to " + raise.target();
        } else if (request instanceof AdminRequest.Recover) {
            return "recover without the lost members";
        } else if (request instanceof AdminRequest.Transfer transfer) {
            return "transfer leadership to " + (transfer.id().isEmpty() ? "any" : transfer.id());
        } else if (request instanceof AdminRequest.Snapshot snapshot) {
            return "snapshot of " + (snapshot.id().isEmpty() ? "all" : snapshot.id());
        } else if (request instanceof StreamRequest.Backup) {
            return "backup";
        } else if (request instanceof AdminRequest.ChangeShards asked) {
            ShardChange change = asked.change();
            return (change.isDryRun() ? "dry run: " : "")
                    + switch (change.kind()) {
                        case ADD -> "add shard " + change.name() + " at " + change.servers();
                        case REMOVE -> "remove shard " + change.name();
                        case REMOVE_EVICTING -> "remove shard " + change.name() + ", evicting to make room";
                        case REMOVE_LOST -> "remove shard " + change.name() + " without its data";
                        case REPAIR -> "repair the shards";
                        case EVICT -> "let moves evict entries";
                    };
        }
        return null;
    }

    /** Returns the administrative actions among the commands of an entry. */
    public static List<Action> actions(List<Command> commands, CacheState state) {
        List<Action> found = List.of();
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            String what = describe(command, state);
            if (what != null) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                String conflict =
                        command instanceof Command.Sharding ? "the shards have changed meanwhile" : "it already exists";
                found.add(new Action(i, what, conflict));
            }
        }
        return found;
    }

    private static @Nullable String describe(Command command, CacheState state) {
        if (command instanceof ControlCommand.CreateCache create) {
            return created(create.definition());
        } else if (command instanceof ControlCommand.DestroyCache destroy) {
            return destroyed(state, destroy.cacheId());
        } else if (command instanceof Command.Clear clear) {
            return "clear cache " + name(state, clear.cacheId());
        }
        return command instanceof Command.Sharding sharding ? describeStep(sharding.step(), state) : null;
    }

    /** A move is logged once on each side: no entry leaves without a freeze, and none arrives without an activation. */
    private static @Nullable String describeStep(ShardCommand step, CacheState state) {
        if (step instanceof ShardCommand.SetTopology set) {
            return describeTopology(set.topology());
        } else if (step instanceof ShardCommand.ClearSlots clear) {
            return "clear cache " + name(state, clear.partitionId()) + " on this shard";
        } else if (step instanceof ShardCommand.Fence fence) {
            boolean isClaimed = state.shards().identity().shardId() == fence.shardId();
            return isClaimed ? null : "join a cluster as shard " + fence.shardId();
        } else if (step instanceof RecoveryStep.RestoreTopology restore) {
            return describeTopology(restore.topology());
        } else if (step instanceof RecoveryStep.Suspend) {
            return "suspend this shard";
        } else if (step instanceof RecoveryStep.Discard discard) {
            return "discard " + discard.slots().size() + " outdated slots of cache "
                    + name(state, discard.partitionId());
        } else if (step instanceof RecoveryStep.AllowEviction allow) {
            return allow.isAllowed() ? "let moves evict entries" : null;
        } else if (step instanceof ShardCommand.Leave) {
            return "leave the cluster as a shard";
        } else if (step instanceof ShardCommand.Freeze freeze) {
            return "move slots of cache " + name(state, freeze.partitionId()) + " to shard " + freeze.target();
        } else if (step instanceof ShardCommand.Activate activate) {
            return "receive slots of cache " + name(state, activate.partitionId());
        } else if (step instanceof ShardCommand.Repair repair) {
            return "repair cache " + name(state, repair.partitionId()) + ": adopt "
                    + repair.adopt().size() + " slots, discard "
                    + repair.discard().size();
        }
        return null;
    }

    private static String describeTopology(Topology topology) {
        List<String> shards = new ArrayList<>();
        for (Topology.Shard shard : topology.shards()) {
            shards.add(
                    shard.id() == Topology.HOME
                            ? shard.name()
                            : shard.name() + " (" + shard.state().name().toLowerCase(Locale.ROOT) + ", id " + shard.id()
                                    + ", " + shard.servers() + ")");
        }
        return "set the shards to " + String.join(", ", shards)
                + (topology.repair() ? "; repair" : "")
                + (topology.allowClockSkew() ? "; allow clock skew" : "");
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
                    case FAILED -> "failed: " + action.conflict();
                    case LOCKED -> "failed: locked";
                    case MOVED -> "failed: on another shard";
                    case NO_CACHE -> "failed: there is no such cache";
                };
            case FORGOTTEN, CLIENT_UNKNOWN -> "failed: the session is no longer known";
        };
    }
}
