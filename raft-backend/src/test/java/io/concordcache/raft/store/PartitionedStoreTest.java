package io.concordcache.raft.store;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.shard.LocalShards;
import io.concordcache.raft.shard.ShardCoordinator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Runs the store contract on a cache with three shards. The empty overrides are the guarantees that span keys. */
@Tag("slow")
class PartitionedStoreTest extends CacheStoreContract {
    private final LocalShards shards = new LocalShards();
    private ShardCoordinator coordinator;

    @Override
    protected CacheStore open() {
        shards.add("b");
        shards.add("c");
        coordinator = shards.startCoordinator();
        return shards.connect();
    }

    @AfterEach
    void stopShards() {
        coordinator.close();
        shards.close();
    }

    @Override
    protected CacheDefinition definition(String cacheName) {
        return CacheDefinition.named(cacheName).withPartitioned(true);
    }

    @Override
    protected void passTime() {
        shards.tick();
    }

    /** Changes are ordered per key, and each shard reports a clear. */
    @Override
    void changesArriveInLogOrder() {}

    /** A batch is atomic per shard. */
    @Override
    void aBatchIsSeenAtomically() {}

    /** Soft locks are for Hibernate regions, which are not partitioned. */
    @Override
    void aLoadIsStoredUnlessItsKeyWasWrittenSinceItStarted() {}
}
