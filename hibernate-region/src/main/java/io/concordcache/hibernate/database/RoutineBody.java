package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.hibernate.sql.WriteSyntax;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The tables that the source of a trigger or routine evidently writes, and the routines that it may call. Names are {@linkplain SqlNames normalized}. */
final class RoutineBody {
    /** Ending each search at the next update keeps the searches from overlapping. */
    private static final List<String> SET_OR_UPDATE = List.of("set", "update");

    private static final List<String> UPDATE = List.of("update");
    private static final List<String> JOINS = List.of("join", "straight_join");

    private final Set<TableChange> writes = new HashSet<>();
    private final Set<String> calls = new HashSet<>();
    private final Set<String> schemas;

    /** @param schemas those whose tables count, beside the unqualified ones */
    RoutineBody(SqlText source, Set<String> schemas) {
        this.schemas = schemas;
        for (SqlTokens code : source.readings()) {
            addScript(code);
            boolean runsStrings = runsStrings(code);
            for (int i = 0; i < code.size(); i++) {
                // Other languages have their strings in double quotes, and dollar quotes usually hold code.
                if (code.isQuotedName(i)
                        || (code.is(i, SqlTokens.Kind.STRING)
                                && (runsStrings || code.text(i).startsWith("$")))) {
                    addScript(SqlText.guess(code.content(i)));
                }
            }
        }
    }

    Set<TableChange> writes() {
        return writes;
    }

    Set<String> calls() {
        return calls;
    }

    private static boolean runsStrings(SqlTokens code) {
        for (int i = 0; i < code.size(); i++) {
            if ((code.isName(i) && code.text(i).equalsIgnoreCase("execute"))
                    || (code.is(i, "do") && code.is(i + 1, SqlTokens.Kind.STRING))) {
                return true;
            }
        }
        return false;
    }

    private void addScript(SqlTokens script) {
        script.statements().forEach(this::addStatement);
    }

    /** Goes backwards, so that the clause of an upsert is known before its insert. */
    private void addStatement(SqlTokens code) {
        boolean isUpsert = false;
        for (int i = code.size() - 1; i >= 0; i--) {
            int table = WriteSyntax.tableOf(code, i);
            if (code.is(i, "update")) {
                isUpsert |= WriteSyntax.isUpsertClause(code, i);
                if (table >= 0) {
                    addUpdate(code, table);
                }
            } else if (code.is(i, "delete")) {
                add(code, table >= 0 ? table : tableAfterAliases(code, i), MutationType.DELETE);
            } else if (table >= 0) {
                add(code, table, code.is(i, "insert") && !isUpsert ? MutationType.INSERT : MutationType.UPDATE);
            } else if (code.is(i, "truncate")) {
                add(code, skip(code, skip(code, i + 1, "table"), "only"), MutationType.UPDATE);
            } else if (code.is(i, "refresh") && code.is(i + 1, "materialized") && code.is(i + 2, "view")) {
                add(code, skip(code, i + 3, "concurrently"), MutationType.UPDATE);
            } else if (code.is(i, "call") && code.isName(i + 1)) {
                calls.add(nameAt(code, code.endOfName(i + 1) - 1));
            }
            if (code.isName(i) && code.is(i + 1, '(')) {
                calls.add(nameAt(code, i));
            }
        }
    }

    /** As in MySQL's {@code delete x from t x}. Returns -1 for another form. */
    private static int tableAfterAliases(SqlTokens code, int delete) {
        int from = code.find(delete + 1, List.of("from", "delete"));
        return code.is(from, "from") ? from + 1 : -1;
    }

    /** Adds the tables whose columns an update sets. MySQL allows several, and a column without a qualifier may be in any of them. */
    private void addUpdate(SqlTokens code, int firstTable) {
        int set = code.find(firstTable, SET_OR_UPDATE);
        Set<String> qualifiers =
                code.is(set, "set") ? qualifiersOf(code.slice(set + 1, code.find(set, UPDATE))) : Set.of();
        SqlTokens from = code.slice(firstTable, set);
        List<Integer> tables = new ArrayList<>();
        for (int i = 0; i < from.size(); i = from.skip(i)) {
            if (from.isName(i) && (i == 0 || from.is(i - 1, ',') || from.isAny(i - 1, JOINS))) {
                tables.add(i);
            }
        }
        boolean setsAny = qualifiers.isEmpty() || qualifiers.contains("") || tables.size() == 1;
        for (int table : tables) {
            int end = from.endOfName(table);
            int alias = skip(from, end, "as");
            if (setsAny
                    || qualifiers.contains(nameAt(from, end - 1))
                    || (from.isName(alias) && qualifiers.contains(nameAt(from, alias)))) {
                add(from, table, MutationType.UPDATE);
            }
        }
    }

    /** Returns the qualifier of each assigned column; an empty one for a column without any. */
    private static Set<String> qualifiersOf(SqlTokens assignments) {
        Set<String> qualifiers = new HashSet<>();
        for (SqlTokens each : assignments.split(',')) {
            int end = each.endOfName(0);
            if (end > 0 && each.is(each.is(end, ':') ? end + 1 : end, '=')) {
                qualifiers.add(end > 1 ? nameAt(each, end - 3) : "");
            }
        }
        return qualifiers;
    }

    private void add(SqlTokens code, int table, MutationType type) {
        int end = code.endOfName(table);
        if (end == table + 1 || (end > table && schemas.contains(nameAt(code, end - 3)))) {
            writes.add(new TableChange(nameAt(code, end - 1), type, null));
        }
    }

    private static int skip(SqlTokens code, int index, String optional) {
        return code.is(index, optional) ? index + 1 : index;
    }

    private static String nameAt(SqlTokens code, int index) {
        return SqlNames.normalize(code.text(index));
    }
}
