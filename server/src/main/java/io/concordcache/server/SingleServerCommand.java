package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;

/** A command that one server can execute by itself, so that it works without a quorum. */
abstract class SingleServerCommand extends TargetCommand {
    @Override
    public Integer call() {
        try (AdminClient server = target.connectToServer()) {
            return run(server);
        }
    }

    /** Runs the command and returns the exit code. */
    abstract int run(AdminClient server);
}
