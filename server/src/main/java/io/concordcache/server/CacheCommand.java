package io.concordcache.server;

import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.shard.route.RoutingStore;
import picocli.CommandLine.Parameters;

/** A command that operates on one existing cache. */
abstract class CacheCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "CACHE")
    protected String cacheName;

    @Override
    final int run(RoutingStore store) {
        CacheInfo cache = ConnectionOptions.cache(store, cacheName);
        if (isApproved(store, cache)) {
            run(store, cache);
        }
        return 0;
    }

    /** Returns whether to run; a destructive command asks the operator. */
    boolean isApproved(RoutingStore store, CacheInfo cache) {
        return true;
    }

    abstract void run(RoutingStore store, CacheInfo cache);
}
