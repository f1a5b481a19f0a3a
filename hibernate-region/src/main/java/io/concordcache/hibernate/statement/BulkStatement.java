package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.Assignments;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.hibernate.sql.WriteSyntax;
import io.concordcache.hibernate.write.WritePlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcOperationQueryMutation;
import org.jspecify.annotations.Nullable;

/** An HQL, criteria or native statement that writes. Tells which tables it may change, and how. */
final class BulkStatement {
    private final JdbcOperationQuery statement;
    private final SqlText text;
    private @Nullable Set<String> targets;

    BulkStatement(JdbcOperationQuery statement, SharedSessionContractImplementor session) {
        this.statement = statement;
        text = textOf(statement, session);
    }

    JdbcOperationQuery statement() {
        return statement;
    }

    static SqlText textOf(JdbcOperationQuery statement, SharedSessionContractImplementor session) {
        return SqlText.of(
                statement.getSqlString(), SqlSyntax.of(session.getJdbcServices().getDialect()));
    }

    /** A query can write too: with {@code RETURNING}, or in the common table expressions of a multi-table statement. */
    static boolean isWrite(JdbcOperationQuery statement, SharedSessionContractImplementor session) {
        if (statement instanceof JdbcOperationQueryMutation) {
            return true;
        }
        boolean isPlainSelect =
                statement.getSqlString().startsWith("select ") && GeneratedSelect.isGenerated(statement);
        return !isPlainSelect && textOf(statement, session).may(BulkStatement::hasWrite);
    }

    private static boolean hasWrite(SqlTokens script) {
        for (SqlTokens each : script.statements()) {
            int head = each.head();
            if (WriteSyntax.isVerb(each, head)) {
                return true;
            }
            boolean isSelect = each.is(head, "select");
            for (int i = head; i < each.size(); i++) {
                // A select can only embed a write, as in select * from final table (update ...).
                if (each.isName(WriteSyntax.tableOf(each, i))
                        && (!isSelect || each.is(i - 1, '(') || each.is(i - 1, '['))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns what the statement may do to one of the tables that it writes. */
    List<TableChange> changesOf(MappedTable table, DatabaseSchema schema) {
        if (text.may(BulkStatement::mayDelete)) {
            return List.of(
                    new TableChange(table.name(), MutationType.UPDATE, null),
                    new TableChange(table.name(), MutationType.DELETE, null));
        }
        Set<String> columns = new HashSet<>(
                QueryInternals.isNativeMutation(statement)
                        ? Set.of()
                        : text.agreed(BulkStatement::assignedColumns, Set.of()));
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

    /** Returns false if the statement evidently writes only other tables. It may declare a view just to invalidate that. */
    boolean mayTarget(MappedTable table) {
        return text.may(script -> script.statements().stream().anyMatch(each -> mayTarget(each, table.name())));
    }

    private static boolean mayTarget(SqlTokens statement, String table) {
        List<String> targets = targetsOf(statement);
        // MySQL can update, or delete from, a list or a join of tables.
        boolean mayHaveMore = statement.is(0, "update")
                ? Assignments.ofUpdate(statement).isEmpty()
                : statement.is(statement.endOfName(WriteSyntax.tableOf(statement, 0)), ',');
        return targets.isEmpty()
                || mayHaveMore
                || targets.stream().map(SqlNames::normalize).anyMatch(table::equals);
    }

    /**
     * Returns whether a complete plan covers all that Hibernate reports. A native statement may declare more than it writes, and an HQL statement may begin
     * with a write of a temporary table.
     */
    boolean needsOnlyPlan(WritePlan plan) {
        if (!QueryInternals.isNativeMutation(statement)) {
            return statement instanceof JdbcOperationQueryMutation && plan.writes();
        }
        Set<String> targets = targets();
        return declaredSpaces().stream().map(SqlNames::normalize).allMatch(targets::contains);
    }

    /** Returns false if the statement writes a table that it does not declare. */
    boolean reportsItsTargets() {
        return writtenSpaces().stream().map(SqlNames::normalize).toList().containsAll(targets());
    }

    /** Returns the query spaces that the application has given a native statement. */
    Set<String> declaredSpaces() {
        return QueryInternals.isNativeMutation(statement) ? writtenSpaces() : Set.of();
    }

    /** Returns the normalized names of the tables that the text writes. */
    Set<String> targets() {
        Set<String> known = targets;
        if (known == null) {
            known = text.isReadable()
                    ? text.union(BulkStatement::targetsOf).stream()
                            .map(SqlNames::normalize)
                            .collect(Collectors.toSet())
                    : Set.of();
            targets = known;
        }
        return known;
    }

    boolean isPlainUpdate() {
        return text.must(script -> !assignedColumns(script).isEmpty());
    }

    /** Returns the query spaces that the statement is known to write; empty if it may write any. */
    Set<String> writtenSpaces() {
        Set<String> known = Objects.requireNonNullElse(statement.getAffectedTableNames(), Set.of());
        if (QueryInternals.isNativeMutation(statement) || !text.isReadable()) {
            return known;
        }
        // Hibernate also lists the tables that the statement only reads.
        Set<String> spaces = text.union(BulkStatement::targetsOf);
        if (!known.containsAll(spaces) || text.may(script -> targetsOf(script).isEmpty())) {
            spaces.addAll(known);
        }
        return spaces;
    }

    /** Returns whether this is a query that may write a table which it does not evidently name. Its query spaces are those that it reads. */
    boolean hidesTarget() {
        return !(statement instanceof JdbcOperationQueryMutation)
                && text.may(script -> hasWrite(script) && targetsOf(script).isEmpty());
    }

    /** Returns the names as they are written. */
    private static List<String> targetsOf(SqlTokens tokens) {
        List<String> targets = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            int table = WriteSyntax.tableOf(tokens, i);
            if (tokens.isName(table)) {
                targets.add(tokens.slice(table, tokens.endOfName(table)).joined());
            }
        }
        return targets;
    }

    /** Returns nothing unless the script is a single update. */
    private static Set<String> assignedColumns(SqlTokens script) {
        List<SqlTokens> statements = script.statements();
        return statements.size() == 1 ? Assignments.ofUpdate(statements.get(0)).keySet() : Set.of();
    }

    private static boolean mayDelete(SqlTokens script) {
        boolean keepsRows = (script.is(0, "insert") && script.is(1, "into")) || script.is(0, "update");
        return !keepsRows || script.statements().size() > 1;
    }
}
