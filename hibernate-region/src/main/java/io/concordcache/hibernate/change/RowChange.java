package io.concordcache.hibernate.change;

import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A row of the change table.
 *
 * @param type null if any row of the table may have changed
 * @param columns the normalized names of the changed columns, or null for any
 * @param images the row's key columns as text, by their names in the database: before the change, after it, or both
 */
record RowChange(
        String table,
        @Nullable MutationType type,
        @Nullable Set<String> columns,
        List<Map<String, Optional<String>>> images) {
    static RowChange ofWholeTable(String table) {
        return new RowChange(table, null, null, List.of());
    }
}
