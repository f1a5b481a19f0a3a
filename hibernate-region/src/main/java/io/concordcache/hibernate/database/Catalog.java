package io.concordcache.hibernate.database;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A source of metadata, for one reading of the schema on one connection. */
interface Catalog {
    /** A name as the database stores it. A null qualifier matches any. */
    record TableName(@Nullable String catalog, @Nullable String schema, String name) {}

    /** What a foreign key does to the referring rows. */
    enum Action {
        NONE,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }

    /** A foreign key. Its name tells the keys of a table apart, and is empty if it has none. */
    record ForeignKey(String name, TableName parent, Action onUpdate, Action onDelete) {}

    /** One column of a foreign key. */
    record Link(ForeignKey key, String column, String referenced) {}

    /** Collects the tables and views that a view reads, directly or through other views. */
    final class ViewSources {
        final Set<TableName> tables = new HashSet<>();

        /** Those that a definition names, and that are not views. */
        final Set<TableName> baseTables = new HashSet<>();

        /** Whether the catalog names all of them. */
        boolean isComplete = true;
    }

    /** Fills in the description of each table that exists. */
    void describe(Map<TableName, TableDescription> tables) throws SQLException;

    /** Returns the foreign keys of a table, mapped or not. May omit those without an action. */
    List<Link> foreignKeys(TableName table) throws SQLException;

    /** Returns the views among the described names. Materialized views count as tables. */
    Map<TableName, ViewSources> views() throws SQLException;

    /**
     * Reads what writes and calls cause.
     *
     * @param namespaces the catalogs or schemas that may have cached data, besides those of the described tables
     */
    WriteCatalogBuilder writes(Set<String> namespaces) throws SQLException;

    /** Returns {@link DatabaseSchema#restricted}. */
    default Set<String> restricted() throws SQLException {
        return Set.of();
    }
}
