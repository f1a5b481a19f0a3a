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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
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

    /** The server is null if it is read-only. */
    private record Reach(boolean seesDatabase, @Nullable String server) {}

    private final Map<Connection, Reach> reaches = DriverConnections.newMap();
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** Returns those that the catalog should include. */
    Set<String> names() {
        return names;
    }

    /**
     * Returns false if the connection leads to another server, on which its user sees no database with cached data. On the same server, a trigger, routine or
     * view can write with its definer's rights. Asks each physical connection once.
     */
    boolean mayWrite(Connection connection, String database, WriteCatalog catalog, Predicate<String> isOwnServer) {
        Connection driver = DriverConnections.of(connection);
        Reach reach = reaches.get(driver);
        if (reach == null) {
            reach = ask(connection, driver, catalog);
            reaches.put(driver, reach);
        }
        boolean mayWrite = reach.seesDatabase || (reach.server != null && isOwnServer.test(reach.server));
        if (mayWrite && names.size() < MAX_NAMES) {
            names.add(database);
        }
        return mayWrite;
    }

    private static Reach ask(Connection connection, Connection driver, WriteCatalog catalog) {
        try {
            return new Reach(
                    seesAny(connection, catalog.ownSchemas()), FingerprintReader.MYSQL.primaryBeforeUse(driver));
        } catch (SQLException e) {
            LOG.debug("Cannot identify the server", e);
            return new Reach(true, null);
        }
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
