package io.concordcache.server;

import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.shard.route.RoutingStore;
import picocli.CommandLine.Parameters;

/** A command that operates on one existing cache. */
abstract class CacheCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "CACHE")
    protected String cacheName;

    @Override
    final int run(RoutingStore store) {
        run(store, ConnectionOptions.cache(store, cacheName));
        return 0;
    }

    abstract void run(RoutingStore store, CacheInfo cache);
}
