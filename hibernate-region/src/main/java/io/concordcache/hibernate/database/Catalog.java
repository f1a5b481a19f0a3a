package io.concordcache.hibernate.database;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A source of metadata, for one reading of the schema on one connection. */
interface Catalog {
    /** What a foreign key does to the referring rows. */
    enum Action {
        NONE,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }

    /** A foreign key. Its name tells the keys of a table apart, and is empty if it has none. */
    record ForeignKey(String name, TableName parent, Action onUpdate, Action onDelete) {}

    /**
     * One column of a foreign key.
     *
     * @param validIn the schema of the referring table, or null unless the key holds for all its rows
     */
    record Link(
            ForeignKey key,
            String column,
            String referenced,
            @Nullable String validIn) {}

    /** Fills in the description of each table that exists. */
    void describe(Map<TableName, TableDescription> tables) throws SQLException;

    /** Returns the foreign keys of a table, mapped or not. */
    List<Link> foreignKeys(TableName table) throws SQLException;

    /** Returns the columns, by table, that a table may refer to if the database hides its foreign keys. Returns none if it shows them. */
    default Map<String, Set<String>> possibleParents(TableName table) throws SQLException {
        return Map.of();
    }

    /**
     * Reads what writes and calls cause, and what views and functions read.
     *
     * @param namespaces the catalogs or schemas that may have cached data, besides those of the described tables
     */
    WriteCatalogBuilder writes(Set<String> namespaces) throws SQLException;

    /** Returns {@link DatabaseSchema#restricted}. */
    default Set<String> restricted() throws SQLException {
        return Set.of();
    }
}
