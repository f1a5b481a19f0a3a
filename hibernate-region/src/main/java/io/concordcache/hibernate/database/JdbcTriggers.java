package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.Trigger.Timing;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the triggers of other databases than PostgreSQL and MySQL. Only those of Derby and SQLite have a source that can be read. */
final class JdbcTriggers {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcTriggers.class);
    private static final String ANY_EVENT = "INSERT UPDATE DELETE";

    /** By product. Each begins with the schema and the name of the table. */
    private static final Map<String, String> TRIGGERS = Map.of(
            "H2",
            "select EVENT_OBJECT_SCHEMA, EVENT_OBJECT_TABLE, EVENT_MANIPULATION, ACTION_TIMING from INFORMATION_SCHEMA.TRIGGERS",
            "Apache Derby",
            "select s.schemaname, t.tablename, g.event, g.firingtime, g.type, g.triggerdefinition, g.oldreferencingname, g.newreferencingname"
                    + " from sys.systriggers g, sys.systables t, sys.sysschemas s where g.tableid = t.tableid and t.schemaid = s.schemaid",
            "SQLite",
            "select null, tbl_name, sql from sqlite_master where type = 'trigger'",
            "Oracle",
            "select table_owner, table_name, triggering_event from all_triggers where status = 'ENABLED' and table_name is not null"
                    + " and table_owner not in (select username from all_users where oracle_maintained = 'Y')",
            "Microsoft SQL Server",
            "select object_schema_name(parent_id), object_name(parent_id), '" + ANY_EVENT
                    + "' from sys.triggers where parent_class = 1 and is_disabled = 0");

    private static final String H2_EXPRESSIONS = """
            select t.TABLE_SCHEMA, t.TABLE_NAME, c.CHECK_CLAUSE
            from INFORMATION_SCHEMA.CHECK_CONSTRAINTS c join INFORMATION_SCHEMA.TABLE_CONSTRAINTS t using (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)
            union all select t.TABLE_SCHEMA, t.TABLE_NAME, c.CHECK_CLAUSE
            from INFORMATION_SCHEMA.CHECK_CONSTRAINTS c join INFORMATION_SCHEMA.DOMAIN_CONSTRAINTS d using (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)
            join INFORMATION_SCHEMA.COLUMNS t on t.DOMAIN_SCHEMA = d.DOMAIN_SCHEMA and t.DOMAIN_NAME = d.DOMAIN_NAME
            union all select TABLE_SCHEMA, TABLE_NAME, concat_ws(', ', COLUMN_DEFAULT, COLUMN_ON_UPDATE, GENERATION_EXPRESSION)
            from INFORMATION_SCHEMA.COLUMNS where TABLE_SCHEMA <> 'INFORMATION_SCHEMA'
            """;

    private JdbcTriggers() {}

    /** Returns null if the database does not list them. */
    static @Nullable List<Trigger> read(Connection connection, String product) throws SQLException {
        String sql = TRIGGERS.get(product);
        if (sql == null) {
            return null;
        }
        String catalog = connection.getCatalog();
        List<Trigger> triggers = new ArrayList<>();
        try {
            Connections.forEachRow(connection, sql, List.of(), row -> {
                TableName table = new TableName(catalog, row.getString(1), row.getString(2));
                triggers.add(
                        switch (product) {
                            case "Apache Derby" -> ofDerby(table, row);
                            case "SQLite" -> ofSqlite(table, row.getString(3));
                            default -> {
                                String events = row.getString(3);
                                boolean isAfter =
                                        product.equals("H2") && row.getString(4).equals("AFTER");
                                yield new Trigger(table, events, isAfter ? Timing.AFTER_ROW : Timing.BEFORE_ROW, null);
                            }
                        });
            });
            return triggers;
        } catch (SQLException e) {
            LOG.debug("Cannot read the triggers", e);
            return null;
        }
    }

    /** Returns the constraints and column expressions of H2 that may call one of these functions. */
    static List<Trigger> readCallsOfH2(Connection connection, Set<String> functions) throws SQLException {
        String catalog = connection.getCatalog();
        List<Trigger> calls = new ArrayList<>();
        Connections.forEachRow(connection, H2_EXPRESSIONS, List.of(), row -> {
            String expression = Objects.toString(row.getString(3), "");
            if (functions.stream().anyMatch(expression::contains)) {
                TableName table = new TableName(catalog, row.getString(1), row.getString(2));
                calls.add(new Trigger(table, "INSERT UPDATE", Timing.OTHER, "select " + expression));
            }
        });
        return calls;
    }

    private static Trigger ofDerby(TableName table, ResultSet row) throws SQLException {
        String event = switch (row.getString(3)) {
            case "I" -> "INSERT";
            case "U" -> "UPDATE";
            default -> "DELETE";
        };
        boolean isAfterRow = row.getString(4).equals("A") && row.getString(5).equals("R");
        return new Trigger(
                table,
                event,
                isAfterRow ? Timing.AFTER_ROW : Timing.OTHER,
                row.getString(6),
                Stream.of(row.getString(7), row.getString(8))
                        .filter(Objects::nonNull)
                        .map(SqlNames::normalize)
                        .collect(Collectors.toSet()));
    }

    /** SQLite keeps the whole statement, in which the event is the first of its keywords. */
    private static Trigger ofSqlite(TableName table, String definition) {
        return SqlText.of(definition, SqlSyntax.SQLITE)
                .agreed(tokens -> ofSqlite(table, tokens), new Trigger(table, ANY_EVENT, Timing.INSTEAD, null));
    }

    private static Trigger ofSqlite(TableName table, SqlTokens definition) {
        int event = definition.find(0, List.of("insert", "update", "delete"));
        int on = definition.find(event, List.of("on"));
        if (on == definition.size()) {
            return new Trigger(table, ANY_EVENT, Timing.INSTEAD, null);
        }
        // The trigger's name precedes its timing, which is optional.
        boolean isAfter = definition.is(event - 1, "after") && !definition.is(event - 2, "trigger");
        Timing other = definition.is(event - 1, "of") ? Timing.INSTEAD : Timing.OTHER;
        return new Trigger(
                table,
                definition.text(event).toUpperCase(Locale.ROOT),
                isAfter ? Timing.AFTER_ROW : other,
                definition.slice(on + 1, definition.size()).source());
    }
}
