package io.concordcache.raft.core.shard;

import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a {@link io.concordcache.raft.core.ShardLedger} that protects against a rollback of its log. See docs/adr/0044-shard-recovery.md.
 *
 * @param suspension the timestamp since which this shard serves no slot; 0 if it is not suspended
 * @param destroyed the partition ids of the caches that were destroyed last, which an outdated shard must not bring back
 */
public record ShardRecoveryState(ShardRegistry registry, long suspension, List<Long> destroyed) {
    public static final ShardRecoveryState NONE = new ShardRecoveryState(ShardRegistry.NONE, 0, List.of());

    private static final int MAX_DESTROYED = 1024;

    public ShardRecoveryState {
        destroyed = List.copyOf(destroyed);
    }

    public ShardRecoveryState withRegistry(ShardRegistry next) {
        return new ShardRecoveryState(next, suspension, destroyed);
    }

    public ShardRecoveryState withSuspension(long next) {
        return new ShardRecoveryState(registry, next, destroyed);
    }

    /** Keeps the newest caches, whose partition ids are the lowest. */
    public ShardRecoveryState withDestroyed(long partitionId) {
        return new ShardRecoveryState(
                registry,
                suspension,
                Stream.concat(destroyed.stream(), Stream.of(partitionId))
                        .sorted()
                        .limit(MAX_DESTROYED)
                        .toList());
    }

    /** Returns whether a cache that no longer exists was destroyed, or is too old to tell. */
    public boolean wasDestroyed(long partitionId) {
        return destroyed.contains(partitionId)
                || (destroyed.size() == MAX_DESTROYED && partitionId > destroyed.get(MAX_DESTROYED - 1));
    }
}
