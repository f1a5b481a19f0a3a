package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.Catalog.TableName;
import io.concordcache.hibernate.database.Catalog.ViewSources;
import io.concordcache.hibernate.mapping.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * Finds the tables of views in their definitions, which MySQL, MariaDB and H2 report in a canonical form. Takes two statements for each schema
 * that has or feeds a view, and serves one reading.
 */
final class InformationSchemaViews {
    /** H2 can be told to respect the case of names. */
    private static final String TABLES = "select TABLE_NAME from INFORMATION_SCHEMA.TABLES where TABLE_SCHEMA = ?";

    private static final String VIEWS =
            "select TABLE_NAME, VIEW_DEFINITION from INFORMATION_SCHEMA.VIEWS where TABLE_SCHEMA = ?";

    /** Only the names of the application's functions are quoted. */
    private static final Pattern CALL = Pattern.compile("`\\(|\"\\.\"[^\"]+\"\\(");

    /** A part of a qualified name, which may contain dots if it is quoted. */
    private static final Pattern PART = Pattern.compile("`[^`]+`|\"[^\"]+\"|[^.]+");

    /**
     * What the application may see of a schema.
     *
     * @param definitions by view; empty for one that is hidden
     */
    private record Schema(Set<String> tables, Map<String, String> definitions) {}

    private final Connection connection;
    private final Pattern literal;
    private final BiFunction<String, String, TableName> names;
    private final Map<String, Schema> schemas = new HashMap<>();

    private InformationSchemaViews(Connection connection, String literal, BiFunction<String, String, TableName> names) {
        this.connection = connection;
        this.literal = Pattern.compile(literal);
        this.names = names;
    }

    static InformationSchemaViews ofMysql(Connection connection) {
        return new InformationSchemaViews(
                connection,
                "(`[^`]*`)|'(?:[^'\\\\]++|\\\\.)*+'",
                (database, name) -> new TableName(database, null, name));
    }

    static InformationSchemaViews ofH2(Connection connection) {
        return new InformationSchemaViews(
                connection, "(\"[^\"]*\")|'[^']*'", (schema, name) -> new TableName(null, schema, name));
    }

    /** Adds what a view reads. */
    void collect(String schema, String view, ViewSources found) throws SQLException {
        String sql = literal.matcher(schema(schema).definitions.getOrDefault(view, ""))
                .replaceAll("$1");
        found.isComplete &= !sql.isBlank() && !CALL.matcher(sql).find();
        for (String source : SqlNames.relations(sql)) {
            String[] parts = PART.matcher(source)
                    .results()
                    .map(part -> part.group().replaceAll("[`\"]", ""))
                    .toArray(String[]::new);
            String home = parts.length > 1 ? parts[parts.length - 2] : schema;
            String name = parts[parts.length - 1];
            if (found.tables.add(names.apply(home, name))) {
                found.isComplete &= schema(home).tables.contains(name); // or it may be a view
                if (schema(home).definitions.containsKey(name)) {
                    collect(home, name, found);
                } else {
                    found.baseTables.add(names.apply(home, name));
                }
            }
        }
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
