package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads which writes and calls have further effects on other databases than PostgreSQL and MySQL. Only the views of H2 are followed. */
final class JdbcWrites {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcWrites.class);
    private static final String ANY_EVENT = "INSERT UPDATE DELETE";

    /** By product. Each selects the schema and the name of the tables with triggers, and the events if it can tell them. */
    private static final Map<String, String> TRIGGERS = Map.of(
            "H2",
            "select EVENT_OBJECT_SCHEMA, EVENT_OBJECT_TABLE, EVENT_MANIPULATION from INFORMATION_SCHEMA.TRIGGERS",
            "Apache Derby",
            "select s.schemaname, t.tablename from sys.systriggers g, sys.systables t, sys.sysschemas s where g.tableid = t.tableid and t.schemaid = s.schemaid",
            "SQLite",
            "select null, tbl_name from sqlite_master where type = 'trigger'",
            "Oracle",
            "select table_owner, table_name, triggering_event from all_triggers where status = 'ENABLED' and table_name is not null"
                    + " and table_owner not in (select username from all_users where oracle_maintained = 'Y')",
            "Microsoft SQL Server",
            "select object_schema_name(parent_id), object_name(parent_id) from sys.triggers where parent_class = 1 and is_disabled = 0");

    private static final String H2_VIEWS =
            "select TABLE_NAME, VIEW_DEFINITION from INFORMATION_SCHEMA.VIEWS where TABLE_SCHEMA <> 'INFORMATION_SCHEMA'";
    private static final String H2_ROUTINES =
            "select ROUTINE_NAME, ROUTINE_DEFINITION, IS_DETERMINISTIC from INFORMATION_SCHEMA.ROUTINES";

    private static final Set<String> TABLE_TYPES = Set.of("TABLE", "BASE TABLE", "GLOBAL TEMPORARY");

    private JdbcWrites() {}

    static void read(Connection connection, WriteCatalogBuilder found) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        boolean isH2 = product.equals("H2");
        String catalog = connection.getCatalog();
        List<String> tables = new ArrayList<>();
        try (ResultSet rows = database.getTables(catalog, null, "%", null)) {
            while (rows.next()) {
                String type = String.valueOf(rows.getString("TABLE_TYPE"));
                String schema = Objects.toString(rows.getString("TABLE_SCHEM"), "");
                String name = rows.getString("TABLE_NAME");
                if (TABLE_TYPES.contains(type) || type.equals("VIEW")) {
                    tables.add(name);
                    found.addRelation(schema, name);
                    found.addOwnSchema(schema);
                }
                if (type.equals("VIEW") && !isH2) {
                    found.addView(name, null);
                }
            }
        }
        if (!readsTriggers(connection, product, found)) {
            tables.forEach(found::addHiddenTriggers);
        }
        if (isH2) {
            Connections.forEachRow(
                    connection, H2_VIEWS, List.of(), row -> found.addView(row.getString(1), row.getString(2)));
            Connections.forEachRow(connection, H2_ROUTINES, List.of(), row -> {
                String java = row.getString(2);
                boolean isHarmless = "YES".equals(row.getString(3)) || (java != null && !java.contains("Connection"));
                found.addRoutine(row.getString(1), isHarmless ? "" : null);
            });
        }
    }

    private static boolean readsTriggers(Connection connection, String product, WriteCatalogBuilder found)
            throws SQLException {
        String sql = TRIGGERS.get(product);
        if (sql == null) {
            return false;
        }
        String catalog = connection.getCatalog();
        try {
            Connections.forEachRow(
                    connection,
                    sql,
                    List.of(),
                    row -> found.addTrigger(
                            new WriteCatalogBuilder.Table(catalog, row.getString(1), row.getString(2)),
                            row.getMetaData().getColumnCount() > 2 ? row.getString(3) : ANY_EVENT,
                            null));
            return true;
        } catch (SQLException e) {
            LOG.debug("Cannot read the triggers", e);
            return false;
        }
    }
}
