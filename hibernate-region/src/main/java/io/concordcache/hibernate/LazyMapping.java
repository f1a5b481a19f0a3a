package io.concordcache.hibernate;

import io.concordcache.hibernate.change.WatchedTableSelector;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.mapping.WatchedTableAnalyzer;
import io.concordcache.raft.jdbc.ReplicaDetector;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.boot.Metadata;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

/** Analyzes the mapping on first use, because it is incomplete while integrators run, and then releases Hibernate's boot model. Thread-safe. */
final class LazyMapping {
    record Result(
            CacheMapping mapping,
            DatabaseProbe database,
            List<WatchedTable> watchedTables,
            List<WatchedTable> mappedTables) {}

    private final SessionFactoryImplementor factory;
    private final RegionSettings settings;
    private final ReplicaDetector replicas;
    private @Nullable Metadata metadata;
    private volatile @Nullable Result result;

    LazyMapping(
            Metadata metadata, SessionFactoryImplementor factory, RegionSettings settings, ReplicaDetector replicas) {
        this.metadata = metadata;
        this.factory = factory;
        this.settings = settings;
        this.replicas = replicas;
    }

    Result get() {
        Result known = result;
        return known == null ? analyze() : known;
    }

    private synchronized Result analyze() {
        if (metadata != null) {
            CacheMapping mapping =
                    new CacheMapping(metadata, factory, settings.sqlChanges().tables());
            List<WatchedTable> watched = WatchedTableSelector.select(
                    metadata, factory, mapping, settings, Set.of(OutboxRow.class.getName(), LeaseRow.class.getName()));
            result = new Result(
                    mapping,
                    new DatabaseProbe(factory, mapping, settings, replicas),
                    watched,
                    new WatchedTableAnalyzer(metadata, factory, mapping).mappedTables());
            metadata = null;
        }
        return Objects.requireNonNull(result);
    }
}
