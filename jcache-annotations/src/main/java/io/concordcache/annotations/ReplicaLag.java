package io.concordcache.annotations;

import io.concordcache.spi.ProviderSupport;
import io.concordcache.transactions.Providers;
import io.concordcache.transactions.SourceLag;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lag of all loads of an application, because a container does not show which connection a method uses. Thread-safe. */
final class ReplicaLag implements SourceLag {
    private final Components components;
    private final ProviderSupport.Replicas replicas = Providers.replicas();
    private volatile @Nullable List<?> dataSources;

    ReplicaLag(Components components) {
        this.components = components;
    }

    /** Finds the data sources here, because the thread that ends a load may lack the application's naming context. */
    @Override
    public Supplier<Duration> watch(long beganNanos) {
        List<?> known = dataSources;
        List<?> sources = known == null ? findDataSources() : known;
        return () -> Objects.requireNonNullElse(replicas.lagOf(sources, beganNanos), UNBOUNDED);
    }

    void close() {
        replicas.close();
    }

    /** Takes no lock, because the producer of a data source may wait for a cached method. */
    private List<?> findDataSources() {
        List<?> found = components.dataSources();
        dataSources = found;
        return found;
    }
}
