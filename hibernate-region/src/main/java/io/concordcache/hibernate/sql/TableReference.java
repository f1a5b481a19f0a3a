package io.concordcache.hibernate.sql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A table as a statement names it. Names are {@linkplain SqlText#normalize normalized}.
 *
 * @param schema empty if the name has no qualifier
 * @param alias the table's name if it has none
 * @param isPlain false if a clause follows that may change what a write does, such as {@code for portion of}
 */
record TableReference(String schema, String table, String alias, boolean isPlain) {
    private static final List<String> JOINS = List.of("join", "straight_join");
    private static final List<String> BEFORE_JOIN =
            List.of("inner", "left", "right", "full", "cross", "natural", "on", "using");

    /** @param at the index of a name, whose alias is not read */
    static TableReference at(SqlTokens tokens, int at) {
        String table = nameAt(tokens, tokens.endOfName(at) - 1);
        return new TableReference(qualifierOf(tokens, at), table, table, true);
    }

    /** Returns the tables of a list with joins, without its subqueries, or null if it has other sources. */
    static @Nullable List<TableReference> listOf(SqlTokens list) {
        List<TableReference> tables = new ArrayList<>();
        for (int i = 0; i < list.size(); i = list.skip(i)) {
            if (i > 0 && !list.is(i - 1, ',') && !list.isAny(i - 1, JOINS)) {
                continue;
            }
            int start = list.is(i, "only") ? i + 1 : i;
            int end = list.endOfName(start);
            if (end > start && !list.is(end, '(')) {
                tables.add(withAlias(list, start, end));
            } else if (i == 0 || !list.is(i, '(') || !list.is(i + 1, "select")) {
                return null;
            }
        }
        return tables.isEmpty() ? null : tables;
    }

    private static TableReference withAlias(SqlTokens list, int start, int end) {
        TableReference name = at(list, start);
        int alias = list.is(end, "as") ? end + 1 : end;
        boolean hasAlias = list.isName(alias) && !endsReference(list, alias);
        return new TableReference(
                name.schema,
                name.table,
                hasAlias ? nameAt(list, alias) : name.table,
                endsReference(list, hasAlias ? alias + 1 : alias));
    }

    private static boolean endsReference(SqlTokens list, int at) {
        return at >= list.size() || list.is(at, ',') || list.isAny(at, JOINS) || list.isAny(at, BEFORE_JOIN);
    }

    static String nameAt(SqlTokens tokens, int index) {
        return SqlText.normalize(tokens.text(index));
    }

    /** Returns the last qualifier of the name that begins at an index; an empty string if it has none. */
    static String qualifierOf(SqlTokens tokens, int start) {
        int end = tokens.endOfName(start);
        return end - start < 3 ? "" : nameAt(tokens, tokens.isName(end - 3) ? end - 3 : end - 4);
    }

    SqlWrite anyRows(SqlWrite.Type type) {
        return SqlWrite.ofAnyRows(schema, table, type);
    }
}
