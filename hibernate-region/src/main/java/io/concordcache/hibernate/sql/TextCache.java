package io.concordcache.hibernate.sql;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Keeps what is known of recent SQL texts in two generations of bounded size. A hit takes no lock, and a text in steady use stays. Thread-safe. */
public final class TextCache<V> {
    /** Of a generation, in about bytes. */
    static final int MAX_WEIGHT = 2 << 20;

    private static final int ENTRY_WEIGHT = 256;

    private volatile Map<String, V> recent = new ConcurrentHashMap<>();
    private volatile Map<String, V> older = Map.of();
    private final ToIntFunction<V> factor;
    private long weight;

    /** @param factor returns the bytes that a value takes for each character of its text */
    public TextCache(ToIntFunction<V> factor) {
        this.factor = factor;
    }

    public @Nullable V get(String sql) {
        V value = recent.get(sql);
        if (value == null) {
            value = older.get(sql);
            if (value != null) {
                put(sql, value);
            }
        }
        return value;
    }

    public synchronized void put(String sql, V value) {
        long added = ENTRY_WEIGHT + (long) sql.length() * factor.applyAsInt(value);
        if (added > MAX_WEIGHT / 2) {
            return;
        }
        if (weight + added > MAX_WEIGHT) {
            older = recent;
            recent = new ConcurrentHashMap<>();
            weight = 0;
        }
        if (recent.put(sql, value) == null) {
            weight += added;
        }
    }
}
