package io.concordcache.hibernate.sql;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The updates with which a trigger changes only the row that has fired it, as in {@code update t set changed = now() where id = new.id}.
 *
 * @param columns the normalized names of those that they assign
 * @param rest the trigger's source, in which each of these updates only reads
 */
public record OwnRowUpdates(Set<String> columns, String rest) {
    /**
     * How a trigger can name its row. Names are {@linkplain SqlText#normalize normalized}.
     *
     * @param variables the names of the old and the new row
     * @param keys each has the columns of a unique key
     */
    public record Row(String schema, String table, Set<String> variables, List<List<String>> keys) {}

    /** Examines a trigger that runs after each row is written. Never throws. */
    public static OwnRowUpdates of(String source, SqlSyntax syntax, Row row) {
        OwnRowUpdates none = new OwnRowUpdates(Set.of(), source);
        OwnRowUpdates found = SqlText.of(source, syntax).agreed(body -> of(body, row), none);
        return found.columns.isEmpty() ? none : found;
    }

    private static OwnRowUpdates of(SqlTokens body, Row row) {
        WriteReader reader = new WriteReader(body, row.variables);
        Set<String> columns = new HashSet<>();
        StringJoiner rest = new StringJoiner(";\n");
        for (SqlTokens code : body.statements()) {
            int verb = code.find(0, List.of("update"));
            List<SqlWrite> writes = code.is(verb, "update") ? reader.read(code.slice(verb, code.size())) : List.of();
            Set<String> assigned = writes.size() == 1 ? ownColumns(writes.getFirst(), row) : null;
            if (assigned == null) {
                rest.add(code.source());
            } else {
                columns.addAll(assigned);
                rest.add(code.slice(0, verb).source() + " select "
                        + code.slice(verb + 1, code.size()).source());
            }
        }
        return new OwnRowUpdates(columns, rest.toString());
    }

    /** Returns null if the write may reach another row, or may give its row another key. */
    private static @Nullable Set<String> ownColumns(SqlWrite write, Row row) {
        Set<String> columns = write.columns();
        boolean isOwn = columns != null
                && write.table().equals(row.table)
                && (write.schema().isEmpty() || write.schema().equals(row.schema))
                && row.keys.stream().allMatch(key -> Collections.disjoint(key, columns))
                && row.keys.stream()
                        .anyMatch(key -> !key.isEmpty() && key.stream().allMatch(column -> isFixed(write, column)));
        return isOwn ? columns : null;
    }

    private static boolean isFixed(SqlWrite write, String column) {
        List<SqlValue> own = List.of(ValueReader.field(column));
        return write.before().stream().allMatch(rows -> own.equals(rows.values().get(column)));
    }
}
