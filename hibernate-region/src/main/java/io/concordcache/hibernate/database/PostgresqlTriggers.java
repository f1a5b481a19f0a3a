package io.concordcache.hibernate.database;

import io.concordcache.hibernate.sql.SqlSyntax;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** Reads the source of the application's triggers and, if there are any, of the routines that they can call. */
final class PostgresqlTriggers {
    /** The trigger of a partition also fires for writes to the partitioned table. */
    private static final String TRIGGERS = """
            select distinct g.tgname, c.relname, p.prosrc
            from pg_catalog.pg_trigger g
            join pg_catalog.pg_class c on c.oid = coalesce(pg_partition_root(g.tgrelid)::oid, g.tgrelid)
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            join pg_catalog.pg_proc p on p.oid = g.tgfoid and p.proname <> 'concord_record_change'
            where not g.tgisinternal and g.tgenabled in ('O', 'A') and (n.nspname = any (?::text[]) or pg_table_is_visible(c.oid))
            """;

    /** Only a volatile routine can write. */
    private static final String ROUTINES = """
            select distinct p.proname, p.prosrc
            from pg_catalog.pg_proc p
            join pg_catalog.pg_language l on l.oid = p.prolang and l.lanname in ('sql', 'plpgsql')
            where p.provolatile = 'v' and p.prorettype <> 'pg_catalog.trigger'::regtype and p.pronamespace <> 'pg_catalog'::regnamespace
            """;

    private PostgresqlTriggers() {}

    static Set<Trigger> read(Connection connection, Set<String> schemas) throws SQLException {
        TriggerSources found = new TriggerSources(SqlSyntax.POSTGRESQL);
        Connections.forEachRow(
                connection,
                TRIGGERS,
                List.of(connection.createArrayOf("text", schemas.toArray())),
                row -> found.addTrigger(row.getString(1), row.getString(2), row.getString(3)));
        if (found.hasTriggers()) {
            Connections.forEachRow(
                    connection, ROUTINES, List.of(), row -> found.addRoutine(row.getString(1), row.getString(2)));
        }
        return found.examine(schemas);
    }
}
