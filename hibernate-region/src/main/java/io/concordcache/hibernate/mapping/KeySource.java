package io.concordcache.hibernate.mapping;

import java.util.List;
import org.hibernate.mapping.Table;
import org.jspecify.annotations.Nullable;

/**
 * Leads from a changed row to the keys of the entries that read it. Names are {@linkplain SqlNames normalized}.
 *
 * @param columns the row's columns that hold the key, or else the values that its referrers have
 */
public record KeySource(List<String> columns, @Nullable Referrers referrers) {
    /** The rows that refer to the changed one by {@code columns}, and hold the keys. */
    public record Referrers(String table, List<String> columns, List<String> keyColumns) {}

    /** Returns null if there are no columns. */
    static @Nullable KeySource of(List<String> columns) {
        return columns.isEmpty() ? null : new KeySource(columns, null);
    }

    /** Returns null unless the columns match. */
    static @Nullable KeySource through(List<String> columns, Table table, List<String> referring, List<String> key) {
        if (columns.isEmpty() || columns.size() != referring.size() || key.isEmpty()) {
            return null;
        }
        if (referring.equals(key)) {
            return of(columns);
        }
        return table.isPhysicalTable() && !table.hasDenormalizedTables()
                ? new KeySource(columns, new Referrers(Bindings.name(table), referring, key))
                : null;
    }
}
