package io.concordcache.raft.store.metrics;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How far this JVM is behind the changes that plain SQL made in a database. Internal to Concord.
 *
 * @param lagMillis the age of the last complete poll
 * @param backlog the number of change records that the last poll found pending
 * @param unwatchedTables the number of tables with a missing, disabled or outdated trigger
 * @param problem why reads bypass the cache; null if they do not
 */
public record SqlChangeStatus(
        long lagMillis,
        long backlog,
        long unwatchedTables,
        @Nullable String problem) {
    /** Returns the figures by name, for health responses. */
    public Map<String, Long> details() {
        return new TreeMap<>(Map.of("lagMillis", lagMillis, "backlog", backlog, "unwatchedTables", unwatchedTables));
    }

    /** Combines two session factories: the larger lag, the sums of the counts, and the first problem. */
    public SqlChangeStatus merge(SqlChangeStatus other) {
        return new SqlChangeStatus(
                Math.max(lagMillis, other.lagMillis),
                backlog + other.backlog,
                unwatchedTables + other.unwatchedTables,
                problem != null ? problem : other.problem);
    }
}
