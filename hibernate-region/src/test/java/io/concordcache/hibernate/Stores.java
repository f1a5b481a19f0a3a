package io.concordcache.hibernate;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.local.LocalStore;
import java.util.function.LongSupplier;

/** Creates stores without replication. */
public final class Stores {
    private Stores() {}

    /** Returns a store at the feature level that a new one gets. */
    public static LocalStore local(LongSupplier clockMillis) {
        return atLevel(clockMillis, FeatureLevel.LATEST);
    }

    public static LocalStore atLevel(LongSupplier clockMillis, int level) {
        LocalStore store = new LocalStore(clockMillis);
        store.execute(new Command.SetLevel(level));
        return store;
    }
}
