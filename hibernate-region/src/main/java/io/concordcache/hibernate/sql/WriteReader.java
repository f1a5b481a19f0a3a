package io.concordcache.hibernate.sql;

import io.concordcache.hibernate.sql.SqlWrite.Rows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the inserts, updates, deletes and merges of one script. */
final class WriteReader {
    private static final List<String> OPTIONS = List.of("low_priority", "high_priority", "delayed", "quick", "ignore");
    private static final List<String> AFTER_ROWS = List.of("on", "returning", "as");
    private static final List<String> VALUES = List.of("values", "value");
    private static final List<String> AFTER_DELETED = List.of("where", "returning", "order", "limit");

    /**
     * The assignments of an update.
     *
     * @param columns null if they are unknown
     * @param qualifiers those of the columns, with an empty one for a column without any
     * @param values by qualifier and column
     */
    private record Assignments(
            @Nullable Set<String> columns, Set<String> qualifiers, Map<List<String>, SqlValue> values) {}

    private final ValueReader values;

    WriteReader(SqlTokens script) {
        this(script, Set.of());
    }

    /** @param rows the variables that hold the row of a trigger */
    WriteReader(SqlTokens script, Set<String> rows) {
        values = new ValueReader(script, rows);
    }

    /**
     * Returns what a write changes, or nothing if that is uncertain.
     *
     * @param write the tokens from its verb to its end
     */
    List<SqlWrite> read(SqlTokens write) {
        int at = 1;
        while (write.isAny(at, OPTIONS)) {
            at++;
        }
        if (write.is(at, "or") || write.is(at, "all") || write.is(at, "first") || write.is(at, "top")) {
            return List.of(); // forms of SQLite, Oracle and SQL Server
        }
        if (write.is(0, "update")) {
            return update(write.slice(at, write.size()));
        }
        if (write.is(0, "delete")) {
            return delete(write.slice(at, write.size()));
        }
        at = write.is(at, "into") ? at + 1 : at;
        SqlTokens target = write.slice(write.is(at, "only") ? at + 1 : at, write.size());
        if (!target.isName(0)) {
            return List.of();
        }
        TableReference table = TableReference.at(target, 0);
        SqlTokens rest = target.slice(target.endOfName(0), target.size());
        if (write.is(0, "insert")) {
            return insert(table, rest);
        }
        return write.is(0, "merge") ? merge(table, rest) : SqlWrite.ofAnyChange(table.schema(), table.table());
    }

    private List<SqlWrite> insert(TableReference table, SqlTokens rest) {
        List<Rows> rows = listedRows(rest.slice(rest.is(0, "as") ? 2 : 0, rest.size()));
        SqlWrite insert = new SqlWrite(table.schema(), table.table(), SqlWrite.Type.INSERT, null, List.of(), rows);
        int update = rest.find(0, List.of("update"));
        while (update < rest.size() && !WriteSyntax.isUpsertClause(rest, update)) {
            update = rest.find(update + 1, List.of("update"));
        }
        if (update == rest.size()) {
            return List.of(insert);
        }
        // SQLite allows several such clauses.
        if (rest.find(update + 1, List.of("update")) < rest.size()) {
            return List.of(insert, table.anyRows(SqlWrite.Type.UPDATE));
        }
        int conflict = rest.find(0, List.of("conflict"));
        List<String> key = rest.is(conflict - 1, "on") ? names(rest, conflict + 1) : List.of();
        SqlTokens set = rest.slice(rest.is(update + 1, "set") ? update + 2 : update + 1, rest.size());
        return List.of(
                insert,
                updateOf(
                        table,
                        rows.stream().map(row -> only(row, key)).distinct().toList(),
                        assignments(set.slice(0, endOfAssignments(set)))));
    }

    private static Rows only(Rows row, List<String> columns) {
        Map<String, List<SqlValue>> kept = new HashMap<>(row.values());
        kept.keySet().retainAll(columns);
        return new Rows(kept);
    }

    /** @param rest begins with the list of columns, if there is one */
    private List<Rows> listedRows(SqlTokens rest) {
        List<String> columns = names(rest, 0);
        if (columns.isEmpty() || !rest.isAny(rest.skip(0), VALUES)) {
            return List.of(Rows.ANY);
        }
        List<Rows> rows = new ArrayList<>();
        int at = rest.skip(0);
        do {
            List<SqlTokens> row = rest.is(at + 1, '(') ? inside(rest, at + 1).split(',') : List.of();
            if (row.size() != columns.size() || rest.is(at + 2, "select") || rest.is(at + 2, "with")) {
                return List.of(Rows.ANY);
            }
            Map<String, List<SqlValue>> known = new HashMap<>();
            for (int i = 0; i < row.size(); i++) {
                SqlValue value = values.valueOf(row.get(i));
                if (value != null) {
                    known.put(columns.get(i), List.of(value));
                }
            }
            rows.add(new Rows(known));
            at = rest.skip(at + 1);
        } while (rest.is(at, ','));
        return at == rest.size() || rest.isAny(at, AFTER_ROWS) ? rows : List.of(Rows.ANY);
    }

    /** Returns nothing unless a list of plain names in parentheses begins at the index. */
    private static List<String> names(SqlTokens tokens, int open) {
        List<SqlTokens> parts = tokens.is(open, '(') ? inside(tokens, open).split(',') : List.of();
        return parts.stream().allMatch(part -> part.size() == 1 && part.isName(0))
                ? parts.stream().map(part -> TableReference.nameAt(part, 0)).toList()
                : List.of();
    }

    private static SqlTokens inside(SqlTokens tokens, int open) {
        return tokens.slice(open + 1, tokens.skip(open) - 1);
    }

    private List<SqlWrite> merge(TableReference table, SqlTokens rest) {
        int key = rest.is(0, '(') ? rest.skip(0) : 0;
        List<String> keyColumns = rest.is(key, "key") ? names(rest, key + 1) : List.of();
        if (rest.find(0, List.of("using")) == rest.size()) { // the upsert of H2
            return List.of(table.anyRows(SqlWrite.Type.INSERT), upsertOfH2(table, rest, keyColumns));
        }
        return Stream.of(SqlWrite.Type.INSERT, SqlWrite.Type.UPDATE, SqlWrite.Type.DELETE)
                .filter(type -> rest.find(0, List.of(type.name())) < rest.size())
                .map(table::anyRows)
                .toList();
    }

    private SqlWrite upsertOfH2(TableReference table, SqlTokens rest, List<String> key) {
        List<String> columns = names(rest, 0);
        int list = rest.skip(rest.skip(0) + 1);
        List<SqlTokens> row = rest.is(list, "values") && rest.is(list + 1, '(') && rest.skip(list + 1) == rest.size()
                ? inside(rest, list + 1).split(',')
                : List.of();
        Map<String, List<SqlValue>> known = new HashMap<>();
        for (int i = 0; row.size() == columns.size() && i < row.size(); i++) {
            SqlValue value = values.valueOf(row.get(i));
            if (value != null && key.contains(columns.get(i))) {
                known.put(columns.get(i), List.of(value));
            }
        }
        List<Rows> rows = List.of(new Rows(known));
        return new SqlWrite(table.schema(), table.table(), SqlWrite.Type.UPDATE, null, rows, rows);
    }

    private List<SqlWrite> update(SqlTokens rest) {
        int set = rest.find(0, List.of("set"));
        SqlTokens named = rest.slice(0, set);
        List<TableReference> tables = TableReference.listOf(named);
        if (tables == null || set == rest.size()) {
            return List.of();
        }
        SqlTokens tail = rest.slice(set + 1, rest.size());
        int end = endOfAssignments(tail);
        int where = tail.find(end, List.of("where"));
        SqlTokens from = tail.slice(tail.is(end, "from") ? end + 1 : where, where);
        if (isAliasIn(from, tables.getFirst())) {
            List<TableReference> sources = TableReference.listOf(from); // as in SQL Server
            return sources == null
                    ? List.of()
                    : Stream.concat(sources.stream(), tables.stream())
                            .map(each -> each.anyRows(SqlWrite.Type.UPDATE))
                            .toList();
        }
        Assignments assigned = assignments(tail.slice(0, end));
        boolean isAlone = from.size() == 0 && isSingle(named);
        boolean setsAny = assigned.columns == null
                || !tables.stream()
                        .map(TableReference::alias)
                        .collect(Collectors.toSet())
                        .containsAll(assigned.qualifiers);
        return tables.stream()
                .filter(table -> setsAny || assigned.qualifiers.contains(table.alias()))
                .flatMap(table -> table.isPlain()
                        ? Stream.of(updateOf(table, List.of(rowsOf(table, tail, where, isAlone)), assigned))
                        : SqlWrite.ofAnyChange(table.schema(), table.table()).stream())
                .toList();
    }

    private static boolean isSingle(SqlTokens tables) {
        return tables.split(',').size() == 1 && tables.find(0, List.of("join", "straight_join")) == tables.size();
    }

    private static boolean isAliasIn(SqlTokens sources, TableReference target) {
        for (int i = 1; i < sources.size(); i = sources.skip(i)) {
            if (sources.isName(i)
                    && (sources.isName(i - 1) || sources.is(i - 1, ')'))
                    && !sources.is(i - 1, "join")
                    && !sources.is(i + 1, '.')
                    && TableReference.nameAt(sources, i).equals(target.table())) {
                return true;
            }
        }
        return false;
    }

    private Rows rowsOf(TableReference table, SqlTokens tokens, int where, boolean isAlone) {
        return values.rowsOf(
                tokens.slice(where + 1, tokens.size()),
                qualifier -> qualifier.isEmpty() ? isAlone : qualifier.equals(table.alias()));
    }

    private static SqlWrite updateOf(TableReference table, List<Rows> before, Assignments assigned) {
        Set<String> columns = assigned.columns;
        List<Rows> after = before.stream()
                .map(rows -> {
                    if (columns == null) {
                        return Rows.ANY;
                    }
                    Map<String, List<SqlValue>> known =
                            new HashMap<>(rows.without(columns).values());
                    assigned.values.forEach((column, value) -> {
                        if (column.getFirst().isEmpty() || column.getFirst().equals(table.alias())) {
                            known.put(column.getLast(), List.of(value));
                        }
                    });
                    return new Rows(known);
                })
                .toList();
        return new SqlWrite(table.schema(), table.table(), SqlWrite.Type.UPDATE, columns, before, after);
    }

    /** Other clauses begin with words that may be columns. They remain, and at worst make the columns unknown. */
    private static int endOfAssignments(SqlTokens tokens) {
        int at = 0;
        while (at < tokens.size()
                && !tokens.is(at, "where")
                && !(tokens.is(at, "from") && !tokens.is(at - 1, "distinct"))
                && !(tokens.is(at, "order") && tokens.is(at + 1, "by"))) {
            at = tokens.skip(at);
        }
        return at;
    }

    private Assignments assignments(SqlTokens list) {
        Set<String> columns = new HashSet<>();
        Set<String> qualifiers = new HashSet<>();
        Map<List<String>, SqlValue> known = new HashMap<>();
        for (SqlTokens each : list.split(',')) {
            int end = each.is(0, '(') ? each.skip(0) : each.endOfName(0);
            if (end == 0 || !each.is(end, '=')) {
                return new Assignments(null, Set.of(), Map.of());
            }
            // A qualifier may also be a column of a composite type.
            for (int i = 0; i < end; i++) {
                String name = each.isName(i) ? TableReference.nameAt(each, i) : null;
                if (name != null && !columns.add(name)) {
                    known.keySet().removeIf(column -> column.getLast().equals(name));
                }
            }
            String qualifier = TableReference.qualifierOf(each, 0);
            qualifiers.add(qualifier);
            SqlValue value = each.isName(0) ? values.valueOf(each.slice(end + 1, each.size())) : null;
            if (value != null) {
                known.put(List.of(qualifier, TableReference.nameAt(each, end - 1)), value);
            }
        }
        return new Assignments(columns, qualifiers, known);
    }

    /** Besides the standard form, reads {@code delete a from t a}, {@code delete from a using t a} and {@code delete t}. */
    private List<SqlWrite> delete(SqlTokens whole) {
        SqlTokens rest = whole.slice(whole.is(0, "from") ? 1 : 0, whole.size());
        SqlTokens head = rest.slice(0, rest.find(0, AFTER_DELETED));
        int split = head.find(0, List.of("from", "using"));
        SqlTokens more = head.slice(split + 1, head.size());
        List<TableReference> targets = TableReference.listOf(head.slice(0, split));
        List<TableReference> sources = more.size() == 0 ? List.of() : TableReference.listOf(more);
        if (targets == null || sources == null) {
            return List.of();
        }
        int where = rest.find(0, List.of("where"));
        List<SqlWrite> writes = new ArrayList<>();
        for (TableReference target : targets) {
            List<TableReference> meant = sources.stream()
                    .filter(each -> each.alias().equals(target.alias()))
                    .toList();
            boolean isAlone = more.size() == 0 || (!meant.isEmpty() && isSingle(more));
            if (meant.isEmpty()
                    && sources.stream().anyMatch(each -> each.table().equals(target.table()))) {
                writes.add(target.anyRows(SqlWrite.Type.DELETE));
                continue;
            }
            for (TableReference table : meant.isEmpty() ? List.of(target) : meant) {
                List<Rows> rows = List.of(rowsOf(table, rest, where, isAlone));
                writes.addAll(
                        table.isPlain() && target.isPlain()
                                ? List.of(new SqlWrite(
                                        table.schema(), table.table(), SqlWrite.Type.DELETE, null, rows, List.of()))
                                : SqlWrite.ofAnyChange(table.schema(), table.table()));
            }
        }
        return writes;
    }
}
