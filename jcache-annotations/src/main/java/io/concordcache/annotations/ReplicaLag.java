package io.concordcache.annotations;

import io.concordcache.transactions.Providers;
import io.concordcache.transactions.SourceLag;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lag of all loads of an application, because a container does not show which connection a method uses. Thread-safe. */
final class ReplicaLag implements SourceLag {
    private final Components components;
    private final Function<List<?>, Duration> lagOf = Providers.replicaLag();
    private volatile @Nullable List<?> dataSources;

    ReplicaLag(Components components) {
        this.components = components;
    }

    /** Finds the data sources here, because the thread that ends a load may lack the application's naming context. */
    @Override
    public Supplier<Duration> watch(long beganNanos) {
        List<?> known = dataSources;
        List<?> sources = known == null ? findDataSources() : known;
        return () -> lagOf.apply(sources);
    }

    /** Takes no lock, because the producer of a data source may wait for a cached method. */
    private List<?> findDataSources() {
        List<?> found = components.dataSources();
        dataSources = found;
        return found;
    }
}
