package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Topology;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StartException;

/** Opens a client of an added shard. */
@FunctionalInterface
public interface ShardConnector {
    /**
     * Connects; blocks for at most an operation timeout. The caller closes the store.
     *
     * @throws StartException if the shard does not respond, or rejects this client
     */
    CacheStore connect(Topology.Shard shard);
}
