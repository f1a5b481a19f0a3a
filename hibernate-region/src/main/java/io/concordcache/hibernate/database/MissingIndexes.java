package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.MappedTable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The searches for keys that would scan a large table. Thread-safe. */
public final class MissingIndexes {
    /** A larger table is not searched without an index. Reading this many rows takes about a millisecond. */
    static final int MAX_SCANNED_ROWS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(MissingIndexes.class);

    /** The table may shrink, or get its index. The pauses between the checks double from the first to the last. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long LAST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The shortest limit on names, that of older versions of Oracle. */
    private static final int MAX_NAME = 30;

    private record Search(String table, Set<String> columns) {}

    private record Finding(long atNanos, long pauseNanos) {}

    private final Supplier<DatabaseProbe> database;
    private final Map<Search, Finding> findings = new ConcurrentHashMap<>();

    MissingIndexes(Supplier<DatabaseProbe> database) {
        this.database = database;
    }

    boolean isIndexed(MappedTable table, Set<String> columns) {
        DatabaseSchema schema = database.get().schema();
        DatabaseSchema.Traits traits = schema == null ? null : schema.traits().get(table.name());
        return (traits != null && traits.indexed().contains(columns))
                || (!table.rowKey().isEmpty() && columns.containsAll(table.rowKey()));
    }

    /** Returns whether a recent search has found the table too large, and there is still no index. */
    public boolean contains(MappedTable table, Set<String> columns) {
        Finding last = findings.get(new Search(table.name(), columns));
        return last != null && System.nanoTime() - last.atNanos < last.pauseNanos && !isIndexed(table, columns);
    }

    void add(MappedTable table, Set<String> columns) {
        Finding now = findings.merge(
                new Search(table.name(), Set.copyOf(columns)),
                new Finding(System.nanoTime(), FIRST_PAUSE_NANOS),
                (last, next) -> new Finding(next.atNanos, Math.min(2 * last.pauseNanos, LAST_PAUSE_NANOS)));
        if (now.pauseNanos == FIRST_PAUSE_NANOS) {
            LOG.warn(
                    "A write to a row that {} refers to clears all cached referrers, because finding them would scan over {} rows. To keep the others cached, run: {}",
                    table.sqlName(),
                    MAX_SCANNED_ROWS,
                    createIndex(table, columns.stream().sorted().toList()));
        }
    }

    private static String createIndex(MappedTable table, List<String> columns) {
        String name = "ix_" + table.name() + "_" + String.join("_", columns);
        if (name.length() > MAX_NAME || !name.matches("\\w+")) {
            name = "ix_" + Integer.toHexString(name.hashCode());
        }
        return columns.stream()
                .map(column -> Objects.requireNonNull(table.typed(column)).sqlName())
                .collect(Collectors.joining(", ", "create index " + name + " on " + table.sqlName() + " (", ")"));
    }
}
