package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.SpringIsolation;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ReplicaLagMeter;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the sessions of a factory know about their connections without asking each time.
 *
 * @param defaultIsolation the level of the pool's connections; null while it is unknown
 */
public record DatabaseTraits(
        DatabaseSettings settings,
        Supplier<@Nullable Integer> defaultIsolation,
        PooledLevels pooledLevels,
        SpringIsolation spring,
        ReplicaDetector replicas,
        ReplicaLagMeter lagMeter,
        BooleanSupplier rollbackMayKeepWrites,
        Consumer<String> warnOnce) {}
