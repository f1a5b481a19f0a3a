package io.concordcache.hibernate.sql;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a text may do to a cache whose mapping and catalog are unknown. The statements that tools run at each start count as no writes, so that a
 * rolling restart keeps the cache.
 *
 * @param writes whether it may change what any existing mapping reads
 */
public record StartupStatement(boolean writes, Set<SqlTrait> traits) {
    private static final Set<String> MIGRATION_TABLES =
            Set.of("flyway_schema_history", "databasechangelog", "databasechangeloglock");

    /** Built-in functions that Flyway and Liquibase call. */
    private static final Set<String> TOOL_FUNCTIONS =
            Set.of("current_user", "get_lock", "h2version", "release_lock", "schema", "substring_index", "user");

    private static final List<String> NEW_OBJECTS = List.of("table", "sequence", "index", "schema");
    private static final List<String> MODIFIERS = List.of("global", "local", "temporary", "temp", "cached", "unique");
    private static final List<String> CONSTRAINTS = List.of("constraint", "index", "foreign", "primary");

    public static StartupStatement of(String sql, SqlSyntax syntax) {
        SqlSummary summary = SqlReader.read(sql, syntax);
        boolean writes = mayWrite(summary)
                && !SqlText.of(sql, syntax)
                        .must(script -> script.statements().stream().allMatch(StartupStatement::keepsRows));
        return new StartupStatement(
                writes,
                summary.traits().stream()
                        .filter(trait -> trait != SqlTrait.CHANGES_SCHEMA)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static boolean mayWrite(SqlSummary summary) {
        return summary.isOpaque()
                || !summary.procedures().isEmpty()
                || !summary.droppedTables().isEmpty()
                || !summary.writes().stream().map(SqlWrite::table).allMatch(MIGRATION_TABLES::contains)
                || !summary.functions().stream()
                        .allMatch(name -> BuiltInNames.contains(name) || TOOL_FUNCTIONS.contains(name));
    }

    /** Recognizes a definition of a new, empty object, or of a constraint, which Hibernate's schema update repeats. */
    private static boolean keepsRows(SqlTokens statement) {
        if (statement.is(0, "create")) {
            int kind = 1;
            while (statement.isAny(kind, MODIFIERS)) {
                kind++;
            }
            return statement.isAny(kind, NEW_OBJECTS) && !statement.containsAny(List.of("select", "values", "execute"));
        }
        return statement.is(0, "alter")
                && statement.is(1, "table")
                && statement.split(',').size() == 1
                && statement.isAny(statement.find(0, List.of("add", "drop")) + 1, CONSTRAINTS);
    }
}
