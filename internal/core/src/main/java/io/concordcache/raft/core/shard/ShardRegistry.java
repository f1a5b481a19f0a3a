package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.FeatureLevel;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the home shard records beside the {@link Topology}, from {@link FeatureLevel#SHARD_RECOVERY}. Each added shard has a copy of both,
 * from which a home shard that was rolled back restores its own.
 *
 * @param groups by shard id, including the home shard
 * @param removed the ids of the removed shards, which an outdated copy must not bring back
 * @param mayEvict whether the operator has allowed the current change to evict entries to make room
 */
public record ShardRegistry(Map<Long, ShardGroup> groups, Set<Long> removed, boolean mayEvict) {
    public static final ShardRegistry NONE = new ShardRegistry(Map.of(), Set.of(), false);

    public ShardRegistry {
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
        removed = Collections.unmodifiableSet(new TreeSet<>(removed));
    }

    /** Returns whether a coordinator that confirms suspended shards has written this registry. */
    public boolean isEnrolled() {
        return !groups.isEmpty();
    }

    public ShardGroup group(long shardId) {
        return groups.getOrDefault(shardId, ShardGroup.UNKNOWN);
    }

    public ShardRegistry withGroups(Map<Long, ShardGroup> next) {
        return new ShardRegistry(next, removed, mayEvict);
    }

    /** Returns a copy in which these shards are removed too. */
    public ShardRegistry without(Collection<Long> shardIds) {
        Set<Long> gone = new TreeSet<>(removed);
        gone.addAll(shardIds);
        Map<Long, ShardGroup> kept = new TreeMap<>(groups);
        kept.keySet().removeAll(gone);
        return new ShardRegistry(kept, gone, mayEvict);
    }
}
