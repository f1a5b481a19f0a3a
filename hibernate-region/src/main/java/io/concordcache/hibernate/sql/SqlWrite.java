package io.concordcache.hibernate.sql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a statement may do to one table. Names are {@linkplain SqlText#normalize normalized}.
 *
 * @param schema the table's qualifier; empty if it has none
 * @param columns those that an update assigns, or null for any
 * @param before covers each row that is updated or deleted
 * @param after covers each row that is inserted, and the new state of each that is updated
 */
public record SqlWrite(
        String schema, String table, Type type, @Nullable Set<String> columns, List<Rows> before, List<Rows> after) {
    /** What happens to the rows. */
    public enum Type {
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE,
        /** A new table may hide another of its name. */
        CREATE
    }

    /** The rows in which each of these columns has one of its values. */
    public record Rows(Map<String, List<SqlValue>> values) {
        public static final Rows ANY = new Rows(Map.of());

        Rows without(Set<String> columns) {
            Map<String, List<SqlValue>> kept = new HashMap<>(values);
            kept.keySet().removeAll(columns);
            return new Rows(kept);
        }
    }

    public static SqlWrite ofAnyRows(String schema, String table, Type type) {
        return new SqlWrite(
                schema,
                table,
                type,
                null,
                type == Type.INSERT ? List.of() : List.of(Rows.ANY),
                type == Type.INSERT || type == Type.UPDATE ? List.of(Rows.ANY) : List.of());
    }

    /** Returns an insert, an update and a delete. */
    public static List<SqlWrite> ofAnyChange(String schema, String table) {
        return Stream.of(Type.INSERT, Type.UPDATE, Type.DELETE)
                .map(type -> ofAnyRows(schema, table, type))
                .toList();
    }

    /** Returns the same write of another table with these columns. */
    public SqlWrite on(String otherTable) {
        return new SqlWrite("", otherTable, type, columns, before, after);
    }

    /** Returns the same write of unknown rows. */
    public SqlWrite withoutValues() {
        SqlWrite any = ofAnyRows(schema, table, type);
        return new SqlWrite(schema, table, type, columns, any.before, any.after);
    }

    /**
     * Returns the write as it is if the database also sets some columns.
     *
     * @param more null for any
     */
    public SqlWrite alsoSetting(@Nullable Set<String> more) {
        Set<String> all = columns == null || more == null
                ? null
                : Stream.concat(columns.stream(), more.stream()).collect(Collectors.toSet());
        return new SqlWrite(
                schema,
                table,
                type,
                all,
                before,
                after.stream()
                        .map(rows -> more == null ? Rows.ANY : rows.without(more))
                        .toList());
    }
}
