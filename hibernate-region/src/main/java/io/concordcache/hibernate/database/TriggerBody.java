package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a trigger does to the row that fires it.
 *
 * @param reachable all columns that it may change
 * @param assigned those that it evidently assigns
 */
record TriggerBody(Set<String> reachable, Set<String> assigned) {
    static final TriggerBody UNKNOWN = new TriggerBody(Set.of(DatabaseSchema.ANY_COLUMN), Set.of());

    private static final List<String> BEFORE_ASSIGNMENT = List.of("begin", "then", "else", "loop", "set");
    private static final List<String> WRITES = List.of("update", "merge", "delete", "truncate", "execute", "call");
    private static final Set<String> HARMLESS_CALLS = Set.of(
            "values",
            "if",
            "elsif",
            "and",
            "or",
            "not",
            "in",
            "exists",
            "row",
            "cast",
            "coalesce",
            "nullif",
            "now",
            "clock_timestamp",
            "nextval",
            "current_setting",
            "txid_current",
            "gen_random_uuid",
            "to_json",
            "to_jsonb",
            "row_to_json",
            "json_build_object",
            "jsonb_build_object",
            "hstore",
            "pg_notify");

    /**
     * Examines a trigger that runs before a row is written, and so can change it only through {@code NEW} or its result.
     *
     * @param source in PL/pgSQL or MySQL's language; null if it is not available
     */
    static TriggerBody of(@Nullable String source, SqlSyntax syntax) {
        if (source == null) {
            return UNKNOWN;
        }
        SqlText text = SqlText.of(source, syntax);
        Set<String> named = text.union(code -> fields(code, any -> true));
        Set<String> assigned = text.union(code -> fields(code, row -> isAssigned(code, row)));
        if (syntax == SqlSyntax.MYSQL) {
            // Its catalog may drop the escapes of quotes, so that code seems to be in a string.
            SqlTokens guess = SqlText.guess(source);
            named.addAll(fields(guess, any -> true));
            assigned.addAll(fields(guess, row -> isAssigned(guess, row)));
        }
        return new TriggerBody(text.may(TriggerBody::usesWholeRow) ? UNKNOWN.reachable : named, assigned);
    }

    /** Examines another trigger in PL/pgSQL, which leaves the row alone if it only inserts rows, as an audit trail does. */
    static TriggerBody ofOther(@Nullable String source) {
        return source != null && SqlText.of(source, SqlSyntax.POSTGRESQL).must(TriggerBody::onlyInserts)
                ? new TriggerBody(Set.of(), Set.of())
                : UNKNOWN;
    }

    private static boolean usesWholeRow(SqlTokens code) {
        for (int i = 0; i < code.size(); i++) {
            boolean isOtherResult = code.is(i, "return") && !returnsNewRow(code, i);
            if (isOtherResult || (isNewRow(code, i) && !hasField(code, i) && !returnsNewRow(code, i - 1))) {
                return true;
            }
        }
        return false;
    }

    /** @param filter takes the index of {@code NEW} */
    private static Set<String> fields(SqlTokens code, IntPredicate filter) {
        Set<String> columns = new HashSet<>();
        for (int i = 0; i < code.size(); i++) {
            if (isNewRow(code, i) && hasField(code, i) && filter.test(i)) {
                columns.add(SqlNames.normalize(code.text(i + 2)));
            }
        }
        return columns;
    }

    private static boolean isNewRow(SqlTokens code, int index) {
        return code.isName(index) && code.name(index).equalsIgnoreCase("new");
    }

    private static boolean hasField(SqlTokens code, int row) {
        return code.is(row + 1, '.') && code.isName(row + 2);
    }

    private static boolean returnsNewRow(SqlTokens code, int index) {
        return code.is(index, "return") && code.is(index + 1, "new") && code.is(index + 2, ';');
    }

    private static boolean isAssigned(SqlTokens code, int row) {
        return (code.is(row - 1, ';') || code.is(row - 1, ',') || code.isAny(row - 1, BEFORE_ASSIGNMENT))
                && code.is(code.is(row + 3, ':') ? row + 4 : row + 3, '=');
    }

    private static boolean onlyInserts(SqlTokens code) {
        int insertedTable = -1;
        for (int i = 0; i < code.size(); i++) {
            if (code.is(i, "insert") && code.is(i + 1, "into")) {
                insertedTable = code.endOfName(i + 2) - 1;
            }
            boolean isUnknownCall = code.isName(i)
                    && code.is(i + 1, '(')
                    && i != insertedTable
                    && !HARMLESS_CALLS.contains(code.text(i).toLowerCase(Locale.ROOT));
            boolean runsBlock = code.is(i, "do") && !code.is(i + 1, "nothing");
            if (isUnknownCall || runsBlock || code.isAny(i, WRITES)) {
                return false;
            }
        }
        return true;
    }
}
