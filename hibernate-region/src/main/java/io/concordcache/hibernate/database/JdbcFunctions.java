package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.raft.jdbc.StatementFailures;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the application's functions from JDBC metadata, which does not tell what they do. */
final class JdbcFunctions {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcFunctions.class);

    /** The first two let no function write, and SQLite stores none. */
    private static final Set<String> HARMLESS = Set.of("Apache Derby", "Microsoft SQL Server", "SQLite");

    private static final Pattern SYSTEM_SCHEMA = Pattern.compile(
            "sys(?:ibm\\w*|fun|proc|cs_\\w+|tem_lobs)?|(?:ctx|dv|lbac|md|olap|ord|wm)sys|xdb|sqlj|information_schema|pg_catalog",
            Pattern.CASE_INSENSITIVE);

    /** A call of the metadata. Its result begins with a routine's catalog, schema and name. Some drivers return none. */
    private interface Listing {
        @Nullable
        ResultSet of(@Nullable String schema) throws SQLException;
    }

    private JdbcFunctions() {}

    /** Also adds the procedures, because some databases can select from them. */
    static void read(Connection connection, String product, WriteCatalogBuilder found) throws SQLException {
        if (HARMLESS.contains(product)) {
            return;
        }
        DatabaseMetaData database = connection.getMetaData();
        String catalog = connection.getCatalog();
        add(
                schema -> database.getFunctions(catalog, schema, "%"),
                schema -> database.getFunctionColumns(catalog, schema, "%", "%"),
                found);
        add(
                schema -> database.getProcedures(catalog, schema, "%"),
                schema -> database.getProcedureColumns(catalog, schema, "%", "%"),
                found);
    }

    private static void add(Listing routines, Listing parameters, WriteCatalogBuilder found) throws SQLException {
        Map<@Nullable String, Set<String>> bySchema = new HashMap<>();
        forEachRow(routines, null, row -> {
            String schema = row.getString(2);
            String name = row.getString(3);
            boolean isBuiltIn = schema == null
                    ? BuiltInNames.contains(SqlNames.normalize(name))
                    : SYSTEM_SCHEMA.matcher(schema).matches();
            if (!isBuiltIn) {
                found.addAutonomousFunction(name);
                bySchema.computeIfAbsent(schema, _ -> new HashSet<>()).add(name);
            }
        });
        for (Map.Entry<@Nullable String, Set<String>> schema : bySchema.entrySet()) {
            Set<String> names = schema.getValue();
            forEachRow(parameters, schema.getKey(), row -> {
                if (row.getInt(5) == DatabaseMetaData.functionColumnIn) { // which is also the code for a procedure
                    names.remove(row.getString(3));
                }
            });
            names.forEach(found::addBareCall);
        }
    }

    private static void forEachRow(Listing listing, @Nullable String schema, Connections.RowHandler handler)
            throws SQLException {
        try (ResultSet rows = listing.of(schema)) {
            while (rows != null && rows.next()) {
                handler.accept(rows);
            }
        } catch (SQLException e) {
            if (StatementFailures.isTransient(e)) {
                throw e;
            }
            LOG.debug("Cannot list the routines", e);
        }
    }
}
