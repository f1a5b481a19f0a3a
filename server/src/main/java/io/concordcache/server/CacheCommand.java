package io.concordcache.server;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.CacheInfo;
import picocli.CommandLine.Parameters;

/** A command that operates on one existing cache. */
abstract class CacheCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "CACHE")
    protected String cacheName;

    @Override
    final int run(ClientStore store) {
        run(store, Target.cache(store, cacheName));
        return 0;
    }

    abstract void run(ClientStore store, CacheInfo cache);
}
