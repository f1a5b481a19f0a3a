package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.Assignments;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.transaction.ExecutableComments;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcOperationQueryMutation;

/** Classifies HQL, criteria and native statements, and tells which tables they may change. */
final class BulkStatements {
    private static final Pattern TARGET = Pattern.compile(
            "(?i)\\b(?:(?:insert|merge)\\s+into|delete\\s+from|(?<!\\b(?:for|key|do) )update)\\s+(?:only )?([^\\s();]+)");
    private static final Pattern NOISE = Pattern.compile("(?s)(?:/\\*.*?\\*/|--[^\\n]*|'[^']*'|\\s+)++");
    private static final Pattern SELECT = Pattern.compile("(?i)\\s*\\(*\\s*select\\b");
    private static final Pattern EMBEDDED_WRITE = Pattern.compile("(?i)[(;\\[] ?(?:insert|update|delete|merge) ");
    private static final Pattern INSERT_OR_UPDATE = Pattern.compile("(?i)\\s*(?:insert\\s+into|update)\\b");

    private BulkStatements() {}

    /** A query can write too: with {@code RETURNING}, or in the common table expressions of a multi-table statement. */
    static boolean isWrite(JdbcOperationQuery statement) {
        String sql = statement.getSqlString();
        return statement instanceof JdbcOperationQueryMutation
                || ((!(sql.startsWith("select ") || SELECT.matcher(sql).lookingAt()) || mayEmbedAWrite(statement))
                        && TARGET.matcher(code(statement)).find());
    }

    /** As in {@code select * from final table (update ...)}. */
    private static boolean mayEmbedAWrite(JdbcOperationQuery select) {
        return !(QueryInternals.mappingProducer(select) instanceof GeneratedSelect)
                && EMBEDDED_WRITE.matcher(code(select)).find();
    }

    /** Returns the SQL with single spaces, and without comments and string literals. With executable comments, that is a script of both readings. */
    private static String code(JdbcOperationQuery statement) {
        return NOISE.matcher(String.join("\n;", ExecutableComments.readings(statement.getSqlString())))
                .replaceAll(" ");
    }

    /** Returns what a statement may do to one of the tables that it writes. */
    static List<TableChange> changesOf(JdbcOperationQuery statement, MappedTable table, DatabaseSchema schema) {
        if (mayDelete(statement)) {
            return List.of(
                    new TableChange(table.name(), MutationType.UPDATE, null),
                    new TableChange(table.name(), MutationType.DELETE, null));
        }
        Set<String> columns = QueryInternals.isNativeMutation(statement)
                ? new HashSet<>()
                : new HashSet<>(Assignments.ofUpdate(code(statement)).keySet());
        // A column that no mapping updates may be an identifier, a discriminator or a tenant, which replaces the row.
        boolean isKnown = !columns.isEmpty()
                && columns.stream()
                        .noneMatch(column -> table.writersOf(column).isEmpty()
                                || table.rowKey().contains(column));
        columns.addAll(table.generated());
        columns.addAll(table.readOnly());
        columns.addAll(schema.computed().getOrDefault(table.name(), Set.of()));
        return List.of(new TableChange(table.name(), MutationType.UPDATE, isKnown ? columns : null));
    }

    /** Returns false if a statement evidently writes only other tables. It may declare a view just to invalidate that. */
    static boolean mayTarget(JdbcOperationQuery statement, MappedTable table) {
        List<String> targets = TARGET.matcher(code(statement))
                .results()
                .map(match -> SqlNames.normalize(match.group(1)))
                .toList();
        return targets.isEmpty() || targets.contains(table.name()) || targets.contains("ignore");
    }

    static boolean isPlainUpdate(JdbcOperationQuery statement) {
        return !Assignments.ofUpdate(code(statement)).isEmpty();
    }

    private static boolean mayDelete(JdbcOperationQuery statement) {
        String sql = code(statement);
        return !INSERT_OR_UPDATE.matcher(sql).lookingAt() || sql.contains(";");
    }

    /** Returns the query spaces that the statement writes; empty if it may write any. */
    static Set<String> writtenSpaces(JdbcOperationQuery statement) {
        Set<String> known = Objects.requireNonNullElse(statement.getAffectedTableNames(), Set.of());
        if (QueryInternals.isNativeMutation(statement)) {
            return known;
        }
        // Hibernate also lists the tables that the statement only reads.
        Set<String> targets = TARGET.matcher(code(statement))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        if (!known.containsAll(targets) || targets.isEmpty()) {
            return Stream.concat(known.stream(), targets.stream()).collect(Collectors.toSet());
        }
        return targets;
    }
}
