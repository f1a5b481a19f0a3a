package io.concordcache.hibernate.check;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.Baseline;
import io.concordcache.hibernate.database.ConnectionDefaults;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.hibernate.database.InstanceLocks;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the cache while another instance holds the same tables in a separate cache, because neither sees the other's writes. Only the check's thread
 * searches; the other methods are thread-safe.
 */
final class SeparateCaches {
    private static final Logger LOG = LoggerFactory.getLogger(SeparateCaches.class);

    /** An instance that has lost its locks, as by {@code DISCARD ALL}, takes them again at its next poll. */
    private static final long ABSENCE_NANOS = CheckSchedule.BUSY_PING_NANOS + TimeUnit.MILLISECONDS.toNanos(500);

    /** The keys of this JVM's session factories. An application with several of them has the same ones in each instance. */
    private static final Set<Integer> OWN = ConcurrentHashMap.newKeySet();

    private static final Set<String> TABLES_OF_CONCORD = Set.of("concord_outbox", "concord_lease");

    private final RegionContext context;
    private final Runnable clear;
    private final CacheStore store;
    private final boolean isLocal;
    private final int key;
    private final Supplier<@Nullable Long> storeId;
    private volatile @Nullable InstanceLocks locks;
    private volatile @Nullable StoreLocks storeLocks;

    /** When the instances that the first search has found have noticed this one. */
    private volatile long noticedNanos = System.nanoTime();

    private boolean isFound;
    private @Nullable Long absentSinceNanos;
    private boolean hasWarned;

    /**
     * @param storeId returns {@link Peers#storeId}
     * @param clear stops hits until the regions have been cleared
     */
    SeparateCaches(RegionContext context, Supplier<@Nullable Long> storeId, Runnable clear) {
        this.storeId = storeId;
        this.context = context;
        this.clear = clear;
        store = context.store().store();
        isLocal = !store.isClustered() && !NodeRegistry.acceptsClients(store);
        // Only the prefix is always equal on the instances of a shared store, which may be down or restart.
        key = isLocal ? LocalCacheKey.VALUE : InstanceLocks.keyOf("prefix " + context.qualify(""));
        OWN.add(key);
        if (isLocal) {
            LocalCacheKey.acquire();
        }
    }

    /** Makes the first search. */
    void begin(Baseline baseline, Connection connection) throws SQLException {
        Set<String> tables = tables(baseline.defaults());
        if (locks == null && !tables.isEmpty() && baseline.reader() instanceof FingerprintReader reader) {
            locks = new InstanceLocks(reader, tables, key);
            storeLocks = isLocal ? null : new StoreLocks(reader, tables, key);
        }
        search(connection, baseline.fingerprint().primary());
        if (isFound) {
            noticedNanos = System.nanoTime() + CheckSchedule.ANSWER_NANOS;
        }
    }

    /** Prefers the tables of cached roles. The query cache could read any, but unrelated applications often share one, such as a log. */
    private Set<String> tables(ConnectionDefaults defaults) {
        Set<String> ofRoles = context.mapping().cachedRoles().stream()
                .flatMap(role -> context.mapping().sourcesOf(role).stream())
                .map(SqlNames::normalize)
                .collect(Collectors.toSet());
        return context.mapping().tables().stream()
                .filter(table -> ofRoles.isEmpty()
                        || ofRoles.contains(
                                SqlNames.normalize(table.getTableName().getText())))
                .filter(table ->
                        !TABLES_OF_CONCORD.contains(table.getTableName().getText()))
                .map(table -> SqlNames.qualified(schemaOf(table, defaults) + "." + table.getTableName()))
                .collect(Collectors.toSet());
    }

    private static String schemaOf(QualifiedTableName table, ConnectionDefaults defaults) {
        return Stream.<@Nullable Object>of(
                        table.getSchemaName(),
                        defaults.catalog() == null ? null : table.getCatalogName(),
                        defaults.schema(),
                        defaults.catalog())
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .findFirst()
                .orElse("");
    }

    /** See {@link InstanceLocks#takeAtFirstUse}. */
    @Nullable
    String lockAtFirstUse(Connection driver) {
        return locks instanceof InstanceLocks own ? own.takeAtFirstUse(driver) : null;
    }

    /** @param primary that of the connection, as in a fingerprint */
    void search(Connection connection, @Nullable String primary) throws SQLException {
        if (primary == null || !(locks instanceof InstanceLocks own)) {
            return;
        }
        boolean hasOtherKey = own.findsOther(
                connection,
                Stream.concat(OWN.stream(), LocalCacheKey.ended().stream()).toList());
        boolean hasOtherStore = own.areGranted()
                && storeLocks instanceof StoreLocks stores
                && stores.findsOther(connection, storeId.get());
        if ((hasOtherKey || hasOtherStore) && !learnsOfAllWrites()) {
            onPresence();
        } else if (isFound) {
            onAbsence(System.nanoTime());
        }
        if (isFound && isLocal) {
            NodeRegistry.databaseChanges(store).report(); // limits the age of the results of cached methods
        }
    }

    private boolean learnsOfAllWrites() {
        return context.settings().sqlChanges().watchesAllEntities()
                || (context.settings().sqlChanges().isEnabled()
                        && context.mapping().cachedRoles().stream().allMatch(context.freshness()::watches));
    }

    /** Clears at once too, because this instance may stop before the other, and leave its entries to a successor. */
    private void onPresence() {
        absentSinceNanos = null;
        if (!isFound) {
            setFound(true);
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The second-level cache serves no reads while another instance uses the same tables with a separate cache."
                            + " Connect all instances to one Concord server or cluster, with the same hibernate.cache.region_prefix,"
                            + " or on PostgreSQL set {}=all. See 'Choose a set-up' in docs/deploy.md",
                    RegionSettings.SQL_CHANGES_NAME);
        }
    }

    private void onAbsence(long now) {
        if (absentSinceNanos == null) {
            absentSinceNanos = now;
        } else if (now - absentSinceNanos >= ABSENCE_NANOS) {
            LOG.info("No instance has a separate cache any more, so the second-level cache serves reads");
            setFound(false);
        }
    }

    private void setFound(boolean isFound) {
        this.isFound = isFound;
        clear.run();
        context.database().visibility().setBesideSeparateCache(isFound);
    }

    /** Keeps a starting instance from writing until those with a separate cache have stopped their hits. */
    void awaitNotice() {
        try {
            TimeUnit.NANOSECONDS.sleep(noticedNanos - System.nanoTime());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void close() {
        List<InstanceLocks> all = new ArrayList<>(storeLocks instanceof StoreLocks own ? own.all() : List.of());
        if (locks instanceof InstanceLocks own) {
            all.add(own);
        }
        InstanceLocks.close(all, context.sessionFactory());
        if (isLocal) {
            LocalCacheKey.release(all.stream().anyMatch(InstanceLocks::areGranted));
        }
    }
}
