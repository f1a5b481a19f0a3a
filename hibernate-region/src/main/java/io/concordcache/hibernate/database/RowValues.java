package io.concordcache.hibernate.database;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The JDBC values of some columns of a row, by normalized name. Immutable. */
public record RowValues(Map<String, @Nullable Object> values) {
    public static final RowValues EMPTY = new RowValues(Collections.emptyMap());

    public static RowValues of(List<String> columns, List<@Nullable Object> values) {
        Map<String, @Nullable Object> all = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            all.put(columns.get(i), values.get(i));
        }
        return new RowValues(all);
    }

    public static RowValues of(String column, @Nullable Object value) {
        return new RowValues(Collections.singletonMap(column, value));
    }

    public Set<String> columns() {
        return values.keySet();
    }

    public boolean has(Collection<String> columns) {
        return values.keySet().containsAll(columns);
    }

    public List<@Nullable Object> get(List<String> columns) {
        List<@Nullable Object> some = new ArrayList<>();
        columns.forEach(column -> some.add(values.get(column)));
        return some;
    }

    /** Returns a row in which the other's values replace this one's. */
    public RowValues with(RowValues other) {
        if (values.isEmpty() || other.values.isEmpty()) {
            return values.isEmpty() ? other : this;
        }
        Map<String, @Nullable Object> both = new HashMap<>(values);
        both.putAll(other.values);
        return new RowValues(both);
    }

    public RowValues filter(Predicate<String> isKept) {
        for (String column : values.keySet()) {
            if (!isKept.test(column)) {
                Map<String, @Nullable Object> some = new HashMap<>(values);
                some.keySet().removeIf(isKept.negate());
                return new RowValues(some);
            }
        }
        return this;
    }

    /** Returns whether both rows have the column, with the same value. */
    public boolean agrees(RowValues other, String column) {
        return values.containsKey(column)
                && other.values.containsKey(column)
                && Objects.deepEquals(values.get(column), other.values.get(column));
    }
}
