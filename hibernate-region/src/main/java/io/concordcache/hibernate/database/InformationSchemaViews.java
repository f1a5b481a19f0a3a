package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.Catalog.TableName;
import io.concordcache.hibernate.database.Catalog.ViewSources;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Finds the tables of views in their definitions, which MySQL, MariaDB and H2 report in a canonical form. Takes two statements for each schema
 * that has or feeds a view, and serves one reading.
 */
final class InformationSchemaViews {
    /** H2 can be told to respect the case of names. */
    private static final String TABLES = "select TABLE_NAME from INFORMATION_SCHEMA.TABLES where TABLE_SCHEMA = ?";

    private static final String VIEWS =
            "select TABLE_NAME, VIEW_DEFINITION from INFORMATION_SCHEMA.VIEWS where TABLE_SCHEMA = ?";

    private record Name(String schema, String name) {}

    /**
     * What the application may see of a schema.
     *
     * @param definitions by view; empty for one that is hidden
     */
    private record Schema(Set<String> tables, Map<String, String> definitions) {}

    private final Connection connection;
    private final SqlSyntax syntax;
    private final Map<String, Schema> schemas = new HashMap<>();

    private InformationSchemaViews(Connection connection, SqlSyntax syntax) {
        this.connection = connection;
        this.syntax = syntax;
    }

    static InformationSchemaViews ofMysql(Connection connection) {
        return new InformationSchemaViews(connection, SqlSyntax.MYSQL);
    }

    static InformationSchemaViews ofH2(Connection connection) {
        return new InformationSchemaViews(connection, SqlSyntax.H2);
    }

    /** Adds what a view reads, directly or through other views. */
    void collect(String schema, String view, ViewSources found) throws SQLException {
        Deque<Name> views = new ArrayDeque<>(List.of(new Name(schema, view)));
        while (!views.isEmpty()) {
            Name next = views.pop();
            SqlText definition = SqlText.of(schema(next.schema).definitions.getOrDefault(next.name, ""), syntax);
            found.isComplete &= definition.must(tokens -> tokens.size() > 0 && !callsFunction(tokens));
            for (Name source : definition.union(tokens -> sourcesOf(tokens, next.schema))) {
                TableName table = syntax == SqlSyntax.MYSQL
                        ? new TableName(source.schema, null, source.name)
                        : new TableName(null, source.schema, source.name);
                if (found.tables.add(table)) {
                    Schema home = schema(source.schema);
                    found.isComplete &= home.tables.contains(source.name); // or it may be a view
                    if (home.definitions.containsKey(source.name)) {
                        views.add(source);
                    } else {
                        found.baseTables.add(table);
                    }
                }
            }
        }
    }

    private static List<Name> sourcesOf(SqlTokens definition, String defaultSchema) {
        return SqlSources.relations(definition).stream()
                .map(name -> new Name(
                        name.size() > 1 ? name.name(name.size() - 3) : defaultSchema, name.name(name.size() - 1)))
                .toList();
    }

    /** Only the names of the application's functions are quoted. H2 also qualifies them, unlike an alias with a list of columns. */
    private boolean callsFunction(SqlTokens definition) {
        return IntStream.range(0, definition.size())
                .anyMatch(i -> definition.isQuotedName(i)
                        && definition.is(i + 1, '(')
                        && definition.touchesNext(i)
                        && (syntax == SqlSyntax.MYSQL || definition.is(i - 1, '.')));
    }

    private Schema schema(String name) throws SQLException {
        Schema known = schemas.get(name);
        if (known != null) {
            return known;
        }
        Schema schema =
                new Schema(new TreeSet<>(String.CASE_INSENSITIVE_ORDER), new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        Connections.forEachRow(connection, TABLES, List.of(name), row -> schema.tables.add(row.getString(1)));
        Connections.forEachRow(
                connection,
                VIEWS,
                List.of(name),
                row -> schema.definitions.merge(
                        row.getString(1), Objects.toString(row.getString(2), ""), (one, other) -> one + " " + other));
        schemas.put(name, schema);
        return schema;
    }
}
