package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.store.ClearCause;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows of a table that equal one of some examples, before a write. They are selected when needed. Confined to the session's thread. */
final class RowSet {
    /** Who looks for the rows. */
    enum Search {
        /** The application's statement does, so a select scans a table only if that does too. */
        BY_STATEMENT,
        /** Only Concord does. */
        ADDITIONAL
    }

    /** Selects rows for a role, or throws {@link UnknownKeysException}. The result may have further columns. */
    interface Selector {
        List<RowValues> select(MappedTable table, Collection<String> columns, List<RowValues> examples, Search search);
    }

    private final MappedTable table;
    private final Set<String> restricted;
    private final Function<Selector, List<RowValues>> examples;
    private final @Nullable RowSet selectedParent;
    private final Search search;
    private final Set<String> requested = new HashSet<>();
    private @Nullable List<RowValues> selected;

    private RowSet(
            MappedTable table,
            Set<String> restricted,
            Function<Selector, List<RowValues>> examples,
            @Nullable RowSet selectedParent,
            Search search) {
        this.search = search;
        this.table = table;
        this.restricted = restricted;
        this.examples = examples;
        this.selectedParent = selectedParent;
    }

    static RowSet matching(MappedTable table, RowValues example) {
        return new RowSet(table, example.columns(), selector -> List.of(example), null, Search.BY_STATEMENT);
    }

    /**
     * Returns the rows that refer to these.
     *
     * @param link the column of this table for each one of the foreign key
     */
    RowSet referrers(MappedTable other, Map<String, String> link, Search byLink) {
        List<String> foreignKey = List.copyOf(link.keySet());
        List<String> referenced = foreignKey.stream()
                .map(each -> Objects.requireNonNull(link.get(each)))
                .toList();
        return new RowSet(
                other,
                link.keySet(),
                selector -> read(referenced, selector).stream()
                        .map(row -> require(row, referenced))
                        .filter(values -> !values.contains(null))
                        .distinct()
                        .map(values -> RowValues.of(foreignKey, values))
                        .toList(),
                restricted.containsAll(referenced) ? selectedParent : this,
                search == Search.ADDITIONAL ? search : byLink);
    }

    static List<@Nullable Object> require(RowValues row, List<String> columns) {
        if (!row.has(columns)) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        return row.get(columns);
    }

    Search search() {
        return search;
    }

    MappedTable table() {
        return table;
    }

    /** Returns the columns that the examples have. */
    Set<String> restricted() {
        return restricted;
    }

    /** Returns the nearest rows that must be selected to find these, or null. */
    @Nullable
    RowSet selectedParent() {
        return selectedParent;
    }

    /** Returns whether each example names one row, which no other transaction can exchange for another. */
    boolean isById() {
        return !table.rowKey().isEmpty() && restricted.containsAll(table.rowKey());
    }

    /** Returns the only example if it is known without a select, and otherwise no values. */
    RowValues example() {
        List<RowValues> all =
                selectedParent == null ? examples.apply((any, columns, wanted, kind) -> List.of()) : List.of();
        return all.size() == 1 ? all.get(0) : RowValues.EMPTY;
    }

    /** Returns the examples if they have the columns, and otherwise the rows. */
    List<RowValues> read(Collection<String> columns, Selector selector) {
        if (restricted.containsAll(columns)) {
            return examples.apply(selector);
        }
        if (selected == null
                || !(requested.containsAll(columns) || selected.stream().allMatch(row -> row.has(columns)))) {
            Set<String> all = new HashSet<>(requested);
            all.addAll(columns);
            selected = selector.select(table, all, examples.apply(selector), search);
            requested.addAll(columns);
        }
        return selected;
    }

    /** Records that a select has found no rows. */
    void markEmpty() {
        selected = List.of();
    }
}
