package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the database reported about the mapped tables.
 *
 * @param columns by normalized {@code table.column}
 * @param unknownTables the normalized names of those that did not exist, or have been generated since
 * @param defaulted the columns that have a default, as {@code table.column}
 * @param computed the columns that the database is known to set in an update, by table
 * @param unreadableTables those of which the application may not select all rows
 * @param traits by table
 * @param restricted the tables and views, mapped or not, in which row-level security hides rows from the application. Each is listed as {@code schema.name},
 *     and by its name if the search path finds it
 * @param views those that the mapping reads, by their qualified names in it
 * @param writes null until the database has been asked
 */
public record DatabaseSchema(
        List<Cascade> cascades,
        Map<String, ColumnType> columns,
        Set<String> unknownTables,
        Set<String> defaulted,
        Map<String, Set<String>> computed,
        Set<String> unreadableTables,
        Map<String, Traits> traits,
        Set<String> restricted,
        Map<String, View> views,
        @Nullable WriteCatalog writes) {
    /** Stands for all columns of a table. */
    public static final String ANY_COLUMN = "*";

    /** Stands for the columns that a write assigns, where the database may not keep the new values. Any further change has a plan of its own. */
    static final String WRITTEN_COLUMNS = "=";

    /**
     * Further facts about a table.
     *
     * @param setOnInsert the columns in which an insert may store other values than it was given
     * @param setOnUpdate the same for an update
     * @param schemas those in which a search path can find it; empty if its name is qualified
     * @param indexed the sets of columns with which an index begins
     * @param foreignKeys those that hold for all rows
     */
    public record Traits(
            Set<String> setOnInsert,
            Set<String> setOnUpdate,
            Set<String> schemas,
            Set<Set<String>> indexed,
            Set<KeyColumn> foreignKeys) {}

    /** A column of a foreign key, and the table to which that refers. */
    public record KeyColumn(String column, String parent) {}

    public DatabaseSchema(List<Cascade> cascades, Map<String, ColumnType> columns, Set<String> unknownTables) {
        this(cascades, columns, unknownTables, Set.of(), Map.of(), Set.of(), Map.of(), Set.of(), Map.of(), null);
    }

    /** Returns only what must still invalidate while some tables are read again. */
    DatabaseSchema forgetting(Set<String> tables) {
        return new DatabaseSchema(
                cascades, Map.of(), tables, Set.of(), Map.of(), Set.of(), Map.of(), Set.of(), views, writes);
    }
}
