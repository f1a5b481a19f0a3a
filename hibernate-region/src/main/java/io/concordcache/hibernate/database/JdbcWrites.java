package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads which writes and calls have further effects on other databases than PostgreSQL and MySQL. Also reads their views and synonyms. */
final class JdbcWrites {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcWrites.class);

    private static final String ORACLE_USERS = "(select username from all_users where oracle_maintained = 'N')";

    /** By product. Each selects the schema, the name and the definition of the views, or of the synonyms as if they were views. */
    private static final Map<String, List<String>> VIEWS = Map.of(
            "H2",
            List.of(
                    "select TABLE_SCHEMA, TABLE_NAME, VIEW_DEFINITION from INFORMATION_SCHEMA.VIEWS where TABLE_SCHEMA <> 'INFORMATION_SCHEMA'",
                    "select SYNONYM_SCHEMA, SYNONYM_NAME, 'table ' || quote_ident(SYNONYM_FOR_SCHEMA) || '.' || quote_ident(SYNONYM_FOR)"
                            + " from INFORMATION_SCHEMA.SYNONYMS"),
            "Apache Derby",
            List.of(
                    "select s.schemaname, t.tablename, v.viewdefinition from sys.sysviews v, sys.systables t, sys.sysschemas s"
                            + " where v.tableid = t.tableid and t.schemaid = s.schemaid",
                    "select s.schemaname, a.alias, 'table ' || cast(a.aliasinfo as varchar(300)) from sys.sysaliases a, sys.sysschemas s"
                            + " where a.aliastype = 'S' and a.schemaid = s.schemaid"),
            "SQLite",
            List.of("select null, name, sql from sqlite_master where type = 'view'"),
            "Oracle",
            List.of(
                    "select owner, view_name, text from all_views where owner in " + ORACLE_USERS,
                    "select owner, synonym_name, 'table \"' || table_owner || '\".\"' || table_name || '\"' from all_synonyms"
                            + " where db_link is null and table_owner in " + ORACLE_USERS),
            "Microsoft SQL Server",
            List.of(
                    "select schema_name(schema_id), name, object_definition(object_id) from sys.views",
                    "select schema_name(schema_id), name, 'table ' + base_object_name from sys.synonyms"));

    private static final Map<String, SqlSyntax> SYNTAXES = Map.of(
            "H2", SqlSyntax.H2,
            "Apache Derby", SqlSyntax.DERBY,
            "SQLite", SqlSyntax.SQLITE,
            "Oracle", SqlSyntax.ORACLE,
            "Microsoft SQL Server", SqlSyntax.SQL_SERVER);

    private static final String H2_ROUTINES =
            "select ROUTINE_NAME, ROUTINE_DEFINITION, IS_DETERMINISTIC from INFORMATION_SCHEMA.ROUTINES";

    /** By product. Each selects the names of the linked tables, or of those whose constraints may replace a conflicting row. */
    private static final Map<String, String> HIDDEN_RULES = Map.of(
            "H2",
            "select TABLE_NAME from INFORMATION_SCHEMA.TABLES where STORAGE_TYPE = 'TABLE LINK'",
            "SQLite",
            "select name from sqlite_master where type = 'table' and (sql like '%replace%' or sql like 'create virtual%')");

    private static final Set<String> TABLE_TYPES = Set.of("TABLE", "BASE TABLE", "GLOBAL TEMPORARY");

    private JdbcWrites() {}

    static WriteCatalogBuilder read(Connection connection, DatabaseSettings.Handling hiddenTriggers)
            throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        WriteCatalogBuilder found =
                new WriteCatalogBuilder(SYNTAXES.getOrDefault(product, SqlSyntax.UNKNOWN), hiddenTriggers);
        String catalog = connection.getCatalog();
        Stream.ofNullable(connection.getSchema()).forEach(found.reads()::addToPath);
        Map<TableName, @Nullable String> views = readViews(connection, product);
        Set<TableName> relations = new HashSet<>(views.keySet());
        try (ResultSet rows = database.getTables(catalog, null, "%", null)) {
            while (rows.next()) {
                String type = String.valueOf(rows.getString("TABLE_TYPE"));
                TableName table = new TableName(catalog, rows.getString("TABLE_SCHEM"), rows.getString("TABLE_NAME"));
                if ("INFORMATION_SCHEMA".equalsIgnoreCase(table.schema())
                        || !(TABLE_TYPES.contains(type) || type.equals("VIEW"))) {
                    continue;
                }
                relations.add(table);
                if (type.equals("VIEW")) {
                    views.putIfAbsent(table, null);
                } else if (type.equals("GLOBAL TEMPORARY")) {
                    found.reads()
                            .addView(
                                    table,
                                    SqlInputs.ofUnknown("the temporary table " + SqlNames.normalize(table.name())));
                }
            }
        }
        for (TableName table : relations) {
            found.addRelation(table);
            found.addOwnSchema(table.qualifier());
        }
        views.forEach(found::addView);
        if (HIDDEN_RULES.get(product) instanceof String sql) {
            Connections.forEachRow(
                    connection,
                    sql,
                    List.of(),
                    row -> found.addTrait(row.getString(1), WriteCatalog.Trait.HIDES_RULES));
        }
        List<Trigger> triggers = JdbcTriggers.read(connection, product);
        if (triggers == null) {
            relations.forEach(table -> found.addHiddenTriggers(table.name()));
        } else {
            triggers.forEach(found::addTrigger);
        }
        if (product.equals("H2")) {
            Set<String> writing = new HashSet<>();
            Connections.forEachRow(connection, H2_ROUTINES, List.of(), row -> {
                String java = row.getString(2);
                boolean isImmutable = "YES".equals(row.getString(3));
                boolean isHarmless = isImmutable || (java != null && !java.contains("Connection"));
                found.addFunction(row.getString(1), isHarmless ? "" : null);
                found.reads().addFunction(null, row.getString(1), isImmutable ? "" : null);
                if (!isHarmless) {
                    writing.add(row.getString(1));
                }
            });
            if (!writing.isEmpty()) {
                JdbcTriggers.readCallsOfH2(connection, writing).forEach(found::addTrigger);
            }
        } else if (hiddenTriggers == DatabaseSettings.Handling.RESPECT) {
            JdbcFunctions.read(connection, product, found);
        }
        return found;
    }

    /** Returns the definitions that the database shows. */
    private static Map<TableName, @Nullable String> readViews(Connection connection, String product)
            throws SQLException {
        Map<TableName, @Nullable String> views = new HashMap<>();
        String catalog = connection.getCatalog();
        for (String sql : VIEWS.getOrDefault(product, List.of())) {
            try {
                Connections.forEachRow(
                        connection,
                        sql,
                        List.of(),
                        row -> views.put(new TableName(catalog, row.getString(1), row.getString(2)), row.getString(3)));
            } catch (SQLException e) {
                LOG.debug("Cannot read the views or synonyms", e);
            }
        }
        return views;
    }
}
