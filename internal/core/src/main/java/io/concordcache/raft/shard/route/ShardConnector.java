package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import org.jspecify.annotations.Nullable;

/** Opens a client of an added shard. */
@FunctionalInterface
public interface ShardConnector {
    /**
     * Connects; blocks for at most an operation timeout. The caller closes the store.
     *
     * @throws StartException if the shard does not respond, or rejects this client
     */
    CacheStore connect(Topology.Shard shard);

    /** Returns a server of the shard that responds, even without a quorum, and belongs to this group; null if none is found. Blocks. */
    default @Nullable Member survivor(Topology.Shard shard, ShardGroup group) {
        return null;
    }
}
