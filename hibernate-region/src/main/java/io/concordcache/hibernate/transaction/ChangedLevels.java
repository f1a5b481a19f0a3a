package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.sql.Connection;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Passes the isolation levels that JDBC code sets on observed connections to the sessions of its thread, without a round trip. */
public final class ChangedLevels {
    /** Holds only classes of the JDK, so that a thread keeps no undeployed application. A connection may be closed on another thread. */
    private static final ThreadLocal<@Nullable Map<Connection, Integer>> LEVELS = new ThreadLocal<>();

    private static final String WORD = "isolation";

    private ChangedLevels() {}

    /** Returns the level that a statement or script sets, as a constant of {@link Connection}. */
    public static OptionalInt levelOf(String sql) {
        if (!SqlEffect.isPlainDml(sql)) {
            for (int i = 0; i <= sql.length() - WORD.length(); i++) {
                if (sql.regionMatches(true, i, WORD, 0, WORD.length())) {
                    return IsolationStatement.levelOf(SqlText.of(sql, SqlSyntax.UNKNOWN));
                }
            }
        }
        return OptionalInt.empty();
    }

    /** Returns what must run when the connection is closed. */
    public static Runnable record(Connection connection, int level) {
        Map<Connection, Integer> known = LEVELS.get();
        Map<Connection, Integer> levels = known == null ? Collections.synchronizedMap(new WeakHashMap<>()) : known;
        LEVELS.set(levels);
        levels.put(connection, level);
        return () -> levels.remove(connection);
    }

    /** Returns the last level that this thread has set on each of its open connections. */
    static Map<Connection, Integer> ofThisThread() {
        Map<Connection, Integer> levels = LEVELS.get();
        if (levels == null || levels.isEmpty()) {
            return Map.of();
        }
        synchronized (levels) {
            return Map.copyOf(levels);
        }
    }
}
