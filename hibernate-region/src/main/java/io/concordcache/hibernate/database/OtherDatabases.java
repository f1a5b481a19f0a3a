package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other MySQL databases to which the application connects. A statement there can write the cached database, and the catalog lacks its tables, so each
 * write would invalidate everything. Thread-safe.
 */
final class OtherDatabases {
    private static final Logger LOG = LoggerFactory.getLogger(OtherDatabases.class);

    /** Each adds statements to a reading of the catalog. */
    private static final int MAX_NAMES = 16;

    private final Map<Connection, Boolean> verdicts = DriverConnections.newMap();
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** Returns those that the catalog should include. */
    Set<String> names() {
        return names;
    }

    /** Returns false if the connection's user sees no database with cached data, as on another server. Asks each physical connection once. */
    boolean mayWrite(Connection connection, String database, WriteCatalog catalog) {
        Connection driver = DriverConnections.of(connection);
        Boolean known = verdicts.get(driver);
        if (known == null) {
            known = seesAny(connection, catalog.ownSchemas());
            verdicts.put(driver, known);
        }
        if (known && names.size() < MAX_NAMES) {
            names.add(database);
        }
        return known;
    }

    private static boolean seesAny(Connection connection, Set<String> databases) {
        Set<String> visible = new HashSet<>();
        try {
            Connections.forEachRow(
                    connection,
                    "select schema_name from information_schema.schemata",
                    List.of(),
                    row -> visible.add(SqlNames.normalize(row.getString(1))));
        } catch (SQLException e) {
            LOG.debug("Cannot list the databases", e);
            return true;
        }
        return databases.isEmpty() || databases.stream().anyMatch(visible::contains);
    }
}
