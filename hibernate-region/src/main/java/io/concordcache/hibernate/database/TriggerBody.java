package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds what a trigger that runs before a row is written does to that row, which it can change only through its variables or its result. */
final class TriggerBody {
    private static final List<String> BEFORE_ASSIGNMENT = List.of("begin", "then", "else", "loop", "set");
    private static final List<String> BEFORE_TARGETS = List.of("into", "strict", "for", "foreach");
    private static final List<String> PLAIN_RESULTS = List.of("new", "old", "null", "coalesce");

    private TriggerBody() {}

    /**
     * Returns the normalized columns that it may assign, with {@link DatabaseSchema#ANY_COLUMN} or {@link DatabaseSchema#WRITTEN_COLUMNS} if they apply.
     *
     * @param source in PL/pgSQL or MySQL's language; null if it is not available
     */
    static Set<String> assignedBy(@Nullable String source, SqlSyntax syntax) {
        SqlText text = SqlText.of(Objects.toString(source, ""), syntax);
        if (source == null || !text.isReadable()) {
            return Set.of(DatabaseSchema.ANY_COLUMN);
        }
        Set<String> columns = text.union(code -> assignedBy(code, syntax));
        if (syntax == SqlSyntax.MYSQL && source.indexOf('\'') >= 0) {
            // Its catalog may drop the escapes of quotes, so that code seems to be in a string.
            Set<String> guessed = assignedBy(SqlText.guess(source), syntax);
            guessed.remove(DatabaseSchema.ANY_COLUMN);
            columns.addAll(guessed);
        }
        return columns;
    }

    private static Set<String> assignedBy(SqlTokens code, SqlSyntax syntax) {
        Set<String> columns = new HashSet<>();
        int nextTarget = -1;
        boolean isInCall = false;
        boolean isInResult = false;
        for (int i = 0; i < code.size(); i++) {
            boolean isTarget = i == nextTarget;
            if (code.isAny(i, BEFORE_TARGETS)) {
                nextTarget = i + 1;
            } else if (isTarget && code.is(endOfVariable(code, i), ',')) {
                nextTarget = endOfVariable(code, i) + 1;
            }
            if (isRow(code, i) && (isTarget || isInCall || isAssigned(code, i))) {
                boolean isField = code.is(i + 1, '.') && code.isName(i + 2);
                columns.add(isField ? SqlNames.normalize(code.text(i + 2)) : DatabaseSchema.ANY_COLUMN);
            }
            if (isInResult && !code.is(i, "new") && !code.is(i, SqlTokens.Kind.SYMBOL)) {
                columns.add(code.isAny(i, PLAIN_RESULTS) ? DatabaseSchema.WRITTEN_COLUMNS : DatabaseSchema.ANY_COLUMN);
            }
            isInCall = (isInCall || mayAssignArguments(code, i, syntax)) && !code.is(i, ';');
            isInResult = (isInResult || code.is(i, "return")) && !code.is(i, ';');
        }
        return columns;
    }

    /** The old row counts too, because the trigger may return it. */
    private static boolean isRow(SqlTokens code, int at) {
        return code.isName(at)
                && (code.name(at).equalsIgnoreCase("new") || code.name(at).equalsIgnoreCase("old"));
    }

    /** A variable may be followed by subscripts and further fields. */
    private static int endOfVariable(SqlTokens code, int at) {
        int end = at + 1;
        while (code.is(end, '[') || (code.is(end, '.') && code.isName(end + 1) && !isRow(code, end + 1))) {
            end = code.is(end, '[') ? code.skip(end) : end + 2;
        }
        return end;
    }

    private static boolean isAssigned(SqlTokens code, int row) {
        int end = endOfVariable(code, row);
        boolean mayBeginStatement =
                code.is(row - 1, ';') || code.is(row - 1, ',') || code.isAny(row - 1, BEFORE_ASSIGNMENT);
        return (code.is(end, ':') && code.is(end + 1, '=')) || (mayBeginStatement && code.is(end, '='));
    }

    /** In MariaDB, a function can have output parameters too. */
    private static boolean mayAssignArguments(SqlTokens code, int at, SqlSyntax syntax) {
        return code.is(at, "call")
                || code.is(at, "diagnostics")
                || (syntax == SqlSyntax.MYSQL
                        && code.isName(at)
                        && code.is(at + 1, '(')
                        && !code.is(at - 1, "into")
                        && !BuiltInNames.contains(SqlNames.normalize(code.text(at))));
    }
}
