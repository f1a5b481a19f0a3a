package io.concordcache.server;

import io.concordcache.raft.client.ClientStore;

/** A command that needs a cluster with a quorum. */
abstract class StoreCommand extends TargetCommand {
    @Override
    public Integer call() {
        try (ClientStore store = target.connect()) {
            return run(store);
        }
    }

    /** Runs the command and returns the exit code. */
    abstract int run(ClientStore store);
}
