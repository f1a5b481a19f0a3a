package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.SqlTokens;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the expression that a statement assigns to each {@linkplain SqlNames normalized} column. */
public final class Assignments {
    private static final List<String> WHERE = List.of("where");

    private Assignments() {}

    /** For another form than {@code update t set a = ..., b = ...}, returns nothing or a key that names no column. */
    public static Map<String, SqlTokens> ofUpdate(SqlTokens statement) {
        int afterTable = statement.endOfName(1);
        int set = afterTable + (statement.is(afterTable, "as") ? 1 : 0);
        set += statement.isName(set) && !statement.is(set, "set") ? 1 : 0;
        if (!statement.is(0, "update") || afterTable == 1 || !statement.is(set, "set")) {
            return Map.of();
        }
        Map<String, SqlTokens> found = new HashMap<>();
        for (SqlTokens each :
                statement.slice(set + 1, statement.find(set, WHERE)).split(',')) {
            int equals = each.endOfName(0);
            found.put(each.is(equals, '=') ? columnOf(each.slice(0, equals)) : "", each.slice(equals + 1, each.size()));
        }
        return found;
    }

    private static Map<String, SqlTokens> ofInsert(SqlTokens statement) {
        int open = statement.endOfName(2);
        int keyword = statement.skip(open);
        boolean hasValues = statement.is(keyword, "values") && statement.is(keyword + 1, '(');
        if (!statement.is(0, "insert")
                || !statement.is(1, "into")
                || !statement.is(open, '(')
                || !(hasValues || statement.is(keyword, "select"))) {
            return Map.of();
        }
        int start = keyword + (hasValues ? 2 : 1);
        List<SqlTokens> columns = statement.slice(open + 1, keyword - 1).split(',');
        List<SqlTokens> values =
                statement.slice(start, statement.find(start, List.of())).split(',');
        Map<String, SqlTokens> found = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            found.put(columnOf(columns.get(i)), i < values.size() ? values.get(i) : statement.slice(0, 0));
        }
        return found;
    }

    /** Returns the columns to which custom SQL gives another value than a parameter or null. */
    static Set<String> computedBy(SqlTokens script) {
        Set<String> computed = new HashSet<>();
        for (SqlTokens statement : script.statements()) {
            (statement.is(0, "update") ? ofUpdate(statement) : ofInsert(statement)).forEach((column, value) -> {
                if (!isAsBound(value)) {
                    computed.add(column);
                }
            });
        }
        return computed;
    }

    private static boolean isAsBound(SqlTokens value) {
        return value.size() == 1
                ? value.is(0, '?') || value.is(0, "null")
                : value.size() == 2 && value.is(0, '?') && value.is(1, SqlTokens.Kind.NUMBER);
    }

    private static String columnOf(SqlTokens name) {
        return SqlNames.normalize(name.joined());
    }
}
