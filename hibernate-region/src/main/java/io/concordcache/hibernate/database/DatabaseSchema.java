package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the database reported about the mapped tables.
 *
 * @param columns by normalized {@code table.column}
 * @param unknownTables the normalized names of those that did not exist, or have been generated since
 * @param defaulted the columns that have a default, as {@code table.column}
 * @param computed the generated columns, by table
 * @param unreadableTables those of which the application may not select all rows
 */
public record DatabaseSchema(
        List<Cascade> cascades,
        Map<String, ColumnType> columns,
        Set<String> unknownTables,
        Set<String> defaulted,
        Map<String, Set<String>> computed,
        Set<String> unreadableTables) {
    public DatabaseSchema(List<Cascade> cascades, Map<String, ColumnType> columns, Set<String> unknownTables) {
        this(cascades, columns, unknownTables, Set.of(), Map.of(), Set.of());
    }
}
