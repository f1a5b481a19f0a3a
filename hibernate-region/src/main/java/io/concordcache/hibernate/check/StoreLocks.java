package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.hibernate.database.InstanceLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Tells two shared stores apart that have the same region prefix. A restart changes a store's id, and a lock on a pooled connection cannot be withdrawn at
 * will, so each lock counts only for one period of the clock. Confined to the check's thread, except for {@link #all}.
 */
final class StoreLocks {
    private static final long PERIOD_MILLIS = 10_000;

    /** One period can have the ids from before and after a restart. */
    private static final int MIN_PERIODS = 2;

    /** The keys of this JVM's stores, now and before their restarts. */
    private static final Set<Integer> OWN = ConcurrentHashMap.newKeySet();

    private final FingerprintReader database;
    private final Set<String> tables;
    private final int prefix;
    private final List<InstanceLocks> all = new CopyOnWriteArrayList<>();
    private @Nullable InstanceLocks latest;
    private long period;
    private int periodsWithOther;

    /** @param prefix the key of the region prefix */
    StoreLocks(FingerprintReader database, Set<String> tables, int prefix) {
        this.database = database;
        this.tables = tables;
        this.prefix = prefix;
    }

    /**
     * Returns whether instances on another store have held the tables for some time. Runs statements only once in each period.
     *
     * @param storeId null while it is in doubt
     */
    boolean findsOther(Connection connection, @Nullable Long storeId) throws SQLException {
        long now = System.currentTimeMillis() / PERIOD_MILLIS;
        if (storeId == null) {
            periodsWithOther = 0;
        } else if (now != period) {
            int key = InstanceLocks.keyOf("store " + storeId);
            OWN.add(key);
            boolean hasOther = latest != null && latest.findsOther(connection, Set.copyOf(OWN));
            releaseOlder(connection);
            InstanceLocks next = new InstanceLocks(
                    database,
                    tables.stream()
                            .map(table -> table + "/" + prefix + "/" + now)
                            .toList(),
                    key);
            all.add(next);
            latest = next;
            period = now;
            periodsWithOther = hasOther ? periodsWithOther + 1 : 0;
            var _ = next.findsOther(connection, Set.of(key)); // takes them
        }
        return periodsWithOther >= MIN_PERIODS;
    }

    /** Keeps the latest, for which the other instances may still search. */
    private void releaseOlder(Connection connection) throws SQLException {
        for (InstanceLocks each : List.copyOf(all)) {
            if (!each.equals(latest) && each.release(connection)) {
                all.remove(each);
            }
        }
    }

    /** Returns the locks that some connection may still hold. */
    List<InstanceLocks> all() {
        return all;
    }
}
