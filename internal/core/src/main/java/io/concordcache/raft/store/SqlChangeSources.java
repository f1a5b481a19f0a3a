package io.concordcache.raft.store;

import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Registry of the session factories that poll a database for changes on one store. Thread-safe. Internal to Concord. */
public final class SqlChangeSources {
    private final List<Supplier<SqlChangeStatus>> sources = new CopyOnWriteArrayList<>();

    /** Registers a source, which is called from any thread and must not block. */
    public CacheStore.Subscription add(Supplier<SqlChangeStatus> source) {
        sources.add(source);
        return () -> sources.remove(source);
    }

    /** Returns the combined status, or null if there is no source. */
    public @Nullable SqlChangeStatus status() {
        return sources.stream()
                .map(Supplier::get)
                .reduce(SqlChangeStatus::merge)
                .orElse(null);
    }
}
