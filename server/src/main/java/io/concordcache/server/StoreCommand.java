package io.concordcache.server;

import io.concordcache.raft.shard.route.RoutingStore;

/** A command that needs a cluster with a quorum. */
abstract class StoreCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (RoutingStore store = target.connect()) {
            return run(store);
        }
    }

    /** Runs the command and returns the exit code. */
    abstract int run(RoutingStore store);
}
