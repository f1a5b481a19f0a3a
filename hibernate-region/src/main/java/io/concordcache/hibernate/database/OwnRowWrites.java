package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the catalog whether the text and the values of a write tell all that it does to its own table. What it does to other tables, and what a
 * cascade does to any, locks their query spaces.
 */
public final class OwnRowWrites {
    private OwnRowWrites() {}

    /**
     * Returns the columns that the database may set in a row that is written.
     *
     * @return null unless it is proven that a write changes no other row of the table, and no other column than these and those that it assigns
     */
    public static @Nullable Set<String> setByDatabase(DatabaseSchema schema, CacheMapping mapping, String table) {
        WriteCatalog catalog = schema.writes();
        DatabaseSchema.Traits traits = schema.traits().get(table);
        if (catalog == null
                || traits == null
                || schema.unknownTables().contains(table)
                || !isOrdinary(catalog.relation("", table))) {
            return null;
        }
        WriteEffects triggered = new WriteEffects(
                SqlSummary.of(SqlWrite.ofAnyChange("", table)),
                true,
                WriteEffects.Database.of(schema, mapping, _ -> false));
        MappedTable mapped = mapping.table(table);
        Set<String> columns = new HashSet<>(traits.setOnInsert());
        columns.addAll(traits.setOnUpdate());
        columns.addAll(mapped.generated());
        columns.addAll(mapped.readOnly());
        return triggered.isOpaque()
                        || triggered.writes().stream()
                                .anyMatch(write -> write.table().equals(table))
                        || columns.contains(DatabaseSchema.ANY_COLUMN)
                        || columns.contains(DatabaseSchema.WRITTEN_COLUMNS)
                ? null
                : Set.copyOf(columns);
    }

    /** The rows of a view or a partitioned table also belong to another name. */
    private static boolean isOrdinary(WriteCatalog.@Nullable Relation relation) {
        return relation != null
                && relation.traits().isEmpty()
                && relation.sources().isEmpty()
                && relation.relatives().isEmpty();
    }
}
