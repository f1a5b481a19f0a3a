package io.concordcache.hibernate.write;

import io.concordcache.hibernate.codec.IdSpellings;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.KeyColumn;
import io.concordcache.hibernate.mapping.KeyEquality;
import io.concordcache.hibernate.mapping.KeyValues;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.sql.SqlValue;
import io.concordcache.hibernate.sql.SqlWrite;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ChangeSink;
import java.sql.Types;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds the keys of one role that an execution names, or the role if a value leads to no certain key. Immutable. */
final class KeyBinder implements WritePlan.KeyStep {
    /** For the combinations of several lists. */
    private static final int MAX_KEYS = 10_000;

    /** How the key's columns, and then its tenant, are mapped and stored. */
    private record Part(Class<?> type, ColumnType column) {}

    private final KeyCodec codec;
    private final WatchedTable.Key key;
    private final RoleHandle handle;
    private final KeyEquality equality;
    private final List<Part> parts;

    /** Each has a value for each part. */
    private final List<List<SqlValue>> rows;

    private KeyBinder(RegionContext context, WatchedTable.Key key, List<Part> parts, List<List<SqlValue>> rows) {
        codec = context.keys();
        this.key = key;
        handle = context.handleOf(key.role());
        equality = context.database().roles().keyEquality(key.role());
        this.parts = parts;
        this.rows = rows;
    }

    /**
     * Returns null unless all rows name the key.
     *
     * @param types returns the type of a column, by its normalized name
     */
    static @Nullable KeyBinder of(
            RegionContext context, WatchedTable.Key key, List<SqlWrite.Rows> all, Function<String, ColumnType> types) {
        List<KeyColumn> columns = Stream.concat(key.columns().stream(), Stream.ofNullable(key.tenant()))
                .toList();
        List<String> names = columns.stream()
                .map(column -> SqlNames.normalize(column.name().getText()))
                .toList();
        List<Part> parts = IntStream.range(0, names.size())
                .mapToObj(i -> new Part(columns.get(i).type(), types.apply(names.get(i))))
                .toList();
        if (key.tenant() != null && !isExact(parts.getLast())) {
            return null;
        }
        Set<List<SqlValue>> rows = new LinkedHashSet<>();
        for (SqlWrite.Rows each : all) {
            List<List<SqlValue>> combinations = List.of(List.of());
            for (String name : names) {
                List<SqlValue> values = each.values().get(name);
                if (values == null || (long) values.size() * combinations.size() > MAX_KEYS) {
                    return null;
                }
                combinations = combinations.stream()
                        .flatMap(start -> values.stream()
                                .map(value -> Stream.concat(start.stream(), Stream.of(value))
                                        .toList()))
                        .toList();
            }
            rows.addAll(combinations);
        }
        return new KeyBinder(context, key, parts, List.copyOf(rows));
    }

    private static boolean isExact(Part part) {
        return part.type != String.class
                || (part.column.code() == Types.VARCHAR && part.column.collation() == Collation.EXACT);
    }

    @Override
    public void addTo(ChangeSink changes, Parameters parameters) {
        for (int i = 0; i < rows.size(); i++) {
            if (!adds(rows.get(i), changes, parameters)) {
                changes.addRole(handle);
                return;
            }
        }
    }

    /** Returns {@link Parameters#NULL} for SQL's null, and null if the value is unknown. */
    static @Nullable Object valueOf(SqlValue expression, Parameters parameters) {
        return switch (expression) {
            case SqlValue.Parameter(int position) -> parameters.get(position);
            case SqlValue.Literal(Object value) -> value;
            case SqlValue.Null _ -> Parameters.NULL;
        };
    }

    @SuppressWarnings("ReferenceEquality") // a marker
    private boolean adds(List<SqlValue> row, ChangeSink changes, Parameters parameters) {
        Object[] values = new Object[row.size()];
        for (int i = 0; i < values.length; i++) {
            Object given = valueOf(row.get(i), parameters);
            Part part = parts.get(i);
            if (given == Parameters.NULL) { // matches no row, and belongs to no owner
                return i < key.columns().size() && !part.column.traits().contains(ColumnType.Trait.REPLACES_NULL);
            }
            Object converted = given == null ? null : KeyValues.convert(given, part.type, part.column);
            if (converted == null) {
                return false;
            }
            values[i] = converted;
        }
        Object id = key.isComposite() ? Arrays.copyOf(values, key.columns().size()) : values[0];
        String tenant = key.tenant() == null ? null : values[values.length - 1].toString();
        List<Object> spellings = IdSpellings.of(id, equality);
        for (Object spelling : spellings) {
            changes.addKey(handle, codec.ofParts(spelling, key.role(), tenant));
        }
        return !spellings.isEmpty();
    }
}
