package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that one server can execute by itself, so that it works without a quorum. */
abstract class SingleServerCommand implements Callable<Integer> {
    @Mixin
    protected Target target;

    @Override
    public Integer call() {
        try (AdminClient server = target.connectToServer()) {
            return run(server);
        }
    }

    /** Does the work, and returns the exit code. */
    abstract int run(AdminClient server);

    /** Prints one record, as {@link Output#row} takes it. */
    final void print(@Nullable Object... namesAndValues) {
        target.output().one(Output.row(namesAndValues));
    }
}
