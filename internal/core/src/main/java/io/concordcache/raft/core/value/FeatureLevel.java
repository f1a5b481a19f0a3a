package io.concordcache.raft.core.value;

import java.util.ArrayList;
import java.util.List;

/**
 * The levels of the replicated state machine. A level fixes which commands the log may contain, what they mean, and the snapshot
 * format. It is part of the state, is raised by {@link io.concordcache.raft.core.ControlCommand.SetLevel}, and never falls.
 *
 * <p>Levels 1 to 4 are released and frozen: a new command, condition, mutation or snapshot record needs level 5.
 */
public final class FeatureLevel {
    /** The level of releases 0.1.0 and 0.2.0. */
    public static final int INITIAL = 1;

    /** Adds {@link Condition.AbsentSince}, {@link Condition.UnwrittenSince} and {@link io.concordcache.raft.core.LoadCommand.FenceLoads}; key locks survive a {@link io.concordcache.raft.core.Command.Clear}. */
    public static final int GUARDED_LOADS = 2;

    /** Replicas apply the changed TTL of a Hibernate region; below this level they apply the one that it was created with. */
    public static final int REGION_TTL = 2;

    /** Adds {@link io.concordcache.raft.core.Command.Sharding} and partitioned caches. */
    public static final int PARTITIONED_CACHES = 2;

    /** Adds {@link io.concordcache.raft.core.SoftLockCommand.BeginUpdate}, {@link io.concordcache.raft.core.SoftLockCommand.EndUpdate} and {@link Condition.AbsentUnderSoftLock}; a {@link io.concordcache.raft.core.ControlCommand.Tick} returns its timestamp. */
    public static final int ANNOTATION_LOCKS = 3;

    /** Adds {@link Mutation.Extend}. */
    public static final int DEFERRED_ACCESS = 3;

    /** Adds the {@link io.concordcache.raft.core.RecoveryStep}s with their snapshot records, and {@link io.concordcache.raft.core.ShardCommand.Trim}. */
    public static final int SHARD_RECOVERY = 3;

    /** Adds {@link PrefixLock}s with their snapshot records, and {@link WriteCheck}s. */
    public static final int PREFIX_LOCKS = 4;

    /** Adds {@link io.concordcache.raft.core.SoftLockCommand.VersionFloor}s with their snapshot records, and the row version of a {@link io.concordcache.raft.core.LoadCommand.PutFromLoad}. */
    public static final int VERSION_FLOORS = 4;

    /** Adds {@link Condition.NotRemoved}, a {@link Mutation.Put} with two TTLs, and a changed expiry in {@link io.concordcache.raft.core.ShardCommand.Define}. */
    public static final int EXACT_EXPIRY = 4;

    /**
     * Hibernate's writers may lock query guards in place of a query space. Members refuse reads of a timestamps region by the clients of
     * release 0.7.0, which ignore guards. Adds no command.
     */
    public static final int QUERY_GUARDS = 5;

    /** The lowest level at which this release serves. Lower ones occur only while an older log is replayed, or a store is starting. */
    public static final int MINIMUM = 4;

    /** The highest level that this release supports. */
    public static final int LATEST = QUERY_GUARDS;

    private FeatureLevel() {}

    /** Returns the names of this release's features that are disabled at a level; empty at {@link #LATEST}. */
    public static List<String> disabledAt(int level) {
        List<String> disabled = new ArrayList<>();
        if (level < GUARDED_LOADS) {
            disabled.addAll(List.of("guarded loads", "TTL changes of Hibernate regions", "partitioned caches"));
        }
        if (level < ANNOTATION_LOCKS) {
            disabled.addAll(List.of("soft locks for cache annotations", "batched access expiry", "shard recovery"));
        }
        if (level < PREFIX_LOCKS) {
            disabled.addAll(
                    List.of("Hibernate invalidation by role", "Hibernate version checks", "rollback detection"));
        }
        if (level < QUERY_GUARDS) {
            disabled.add("query invalidation by key");
        }
        return List.copyOf(disabled);
    }
}
