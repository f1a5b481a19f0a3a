package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import org.jspecify.annotations.Nullable;

/** The calls that a {@link RebalanceRound} makes to the shards. Each blocks, and may throw a {@link StoreException}. */
public interface ShardPort {
    /** Applies a command at most once. After an exception it may still be applied, at any later time. */
    Outcome execute(Topology.Shard shard, Command command);

    /** See {@link CacheStore#shardState}. */
    ShardState state(Topology.Shard shard);

    /** See {@link CacheStore#exportSlots}. */
    @Nullable
    SlotChunk export(Topology.Shard shard, long partitionId, long move, @Nullable Bytes after);

    /** Returns the state of a shard that was declared lost; null if it does not respond. */
    default @Nullable ShardState probe(Topology.Shard lost) {
        try {
            return state(lost);
        } catch (StoreException e) {
            return null;
        }
    }
}
