package io.concordcache.server;

import io.concordcache.raft.client.ClientStore;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that needs a cluster with a quorum. */
abstract class StoreCommand implements Callable<Integer> {
    @Mixin
    protected Target target;

    @Override
    public Integer call() {
        try (ClientStore store = target.connect()) {
            return run(store);
        }
    }

    /** Does the work, and returns the exit code. */
    abstract int run(ClientStore store);

    /** Prints one record, as {@link Output#row} takes it. */
    final void print(@Nullable Object... namesAndValues) {
        target.output().one(Output.row(namesAndValues));
    }
}
