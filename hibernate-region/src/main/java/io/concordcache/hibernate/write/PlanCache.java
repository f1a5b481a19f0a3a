package io.concordcache.hibernate.write;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the plans of recent texts in two generations of bounded size. A hit takes no lock, and a text in steady use stays. Thread-safe. */
final class PlanCache {
    /** Of a generation, in about bytes. */
    static final int MAX_WEIGHT = 2 << 20;

    private static final int ENTRY_WEIGHT = 256;

    /** For each character, because each literal key of a few digits becomes several objects. */
    private static final int KEYED_FACTOR = 16;

    private volatile Map<String, WritePlan> recent = new ConcurrentHashMap<>();
    private volatile Map<String, WritePlan> older = Map.of();
    private long weight;

    @Nullable
    WritePlan get(String sql) {
        WritePlan plan = recent.get(sql);
        if (plan == null) {
            plan = older.get(sql);
            if (plan != null) {
                put(sql, plan);
            }
        }
        return plan;
    }

    synchronized void put(String sql, WritePlan plan) {
        long added = ENTRY_WEIGHT + (long) sql.length() * (plan.keyed().isEmpty() ? 1 : KEYED_FACTOR);
        if (added > MAX_WEIGHT / 2) {
            return;
        }
        if (weight + added > MAX_WEIGHT) {
            older = recent;
            recent = new ConcurrentHashMap<>();
            weight = 0;
        }
        if (recent.put(sql, plan) == null) {
            weight += added;
        }
    }
}
