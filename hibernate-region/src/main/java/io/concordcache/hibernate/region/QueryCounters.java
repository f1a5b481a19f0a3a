package io.concordcache.hibernate.region;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts how each of the most frequent queries was served. When the table is full it drops its less frequent half, and later queries begin with the
 * highest rank that was dropped, so that one that becomes frequent can still enter. Thread-safe; counting a hit takes no lock.
 */
public final class QueryCounters {
    static final int MAX_QUERIES = 512;
    private static final int MAX_DETAILED_CAUSES = 16;

    /**
     * Why a query has missed.
     *
     * @param detail what the reason concerns, such as a table and a column; null if there is nothing to add
     */
    public record Cause(MissReason reason, @Nullable String detail) {
        public String describe() {
            return detail == null ? reason.label() : reason.label() + " (" + detail + ")";
        }
    }

    /** The counts of one query at one time. */
    public record Counts(String sql, long hits, Map<Cause, Long> misses) {}

    private static final class Row {
        final long initialRank;
        final LongAdder hits = new LongAdder();

        /** Guarded by this. */
        final Map<Cause, Long> misses = new HashMap<>(2);

        Row(long initialRank) {
            this.initialRank = initialRank;
        }

        synchronized void miss(Cause cause) {
            boolean fits = misses.size() < MAX_DETAILED_CAUSES || misses.containsKey(cause);
            misses.merge(fits ? cause : new Cause(cause.reason, null), 1L, Long::sum);
        }

        synchronized long rank() {
            return initialRank
                    + hits.sum()
                    + misses.values().stream().mapToLong(Long::longValue).sum();
        }

        synchronized Counts counts(String sql) {
            return new Counts(sql, hits.sum(), Map.copyOf(misses));
        }
    }

    private final Map<String, Row> rows = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private long droppedRank;

    /** @param sql without values, and of bounded length */
    void hit(String sql) {
        rowOf(sql).hits.increment();
    }

    void miss(String sql, Cause cause) {
        rowOf(sql).miss(cause);
    }

    private Row rowOf(String sql) {
        Row known = rows.get(sql);
        return known != null ? known : add(sql);
    }

    private synchronized Row add(String sql) {
        if (rows.size() >= MAX_QUERIES) {
            List<Map.Entry<String, Long>> rarest = rows.entrySet().stream()
                    .map(each -> Map.entry(each.getKey(), each.getValue().rank()))
                    .sorted(Comparator.comparingLong(Map.Entry::getValue))
                    .limit(MAX_QUERIES / 2)
                    .toList();
            rarest.forEach(each -> rows.remove(each.getKey()));
            droppedRank = rarest.getLast().getValue();
        }
        return rows.computeIfAbsent(sql, _ -> new Row(droppedRank));
    }

    public List<Counts> counts() {
        return rows.entrySet().stream()
                .map(each -> each.getValue().counts(each.getKey()))
                .toList();
    }

    public synchronized void reset() {
        rows.clear();
        droppedRank = 0;
    }
}
