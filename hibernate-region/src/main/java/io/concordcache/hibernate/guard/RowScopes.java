package io.concordcache.hibernate.guard;

import io.concordcache.hibernate.compat.query.ParameterRecorder;
import io.concordcache.hibernate.sql.SelectText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a second set of guards for the results of one SQL text, which proves as much as that of its {@link QueryScopes}. The columns that the query evaluates
 * decide which rows it returns, and those that it only selects matter only in these rows. Thread-safe.
 */
public final class RowScopes {
    /** Each costs a guard, and each hit that relies on them a lookup. */
    private static final int MAX_ROWS = 100;

    /** @param items the indexes of all its select items */
    private record Source(GuardLayout layout, int id, Collection<Integer> items) {}

    private final List<Source> sources = new ArrayList<>();
    private final QueryScopes choice;
    private final int width;

    RowScopes(SelectText text, Map<String, GuardLayout> layouts) {
        List<SelectText.Source> narrowed = new ArrayList<>();
        for (SelectText.Source source : text.sources()) {
            if (layouts.get(source.table()) instanceof GuardLayout layout
                    && source.items().get(layout.id()) instanceof Integer id
                    && !source.bounds().containsKey(layout.id())
                    && source.selected().stream()
                            .anyMatch(column -> !column.equals(layout.id())
                                    && !source.evaluated().contains(column))) {
                sources.add(new Source(layout, id, source.items().values()));
                narrowed.add(new SelectText.Source(source.table(), Map.of(), source.evaluated(), source.bounds()));
            } else {
                narrowed.add(source);
            }
        }
        width = text.width();
        choice = new QueryScopes(new SelectText(narrowed, width), layouts);
    }

    /**
     * Returns the guards of one result, or null if it has no second set.
     *
     * @param rows as Hibernate caches them. Those of a shallow layout lack some items
     */
    public @Nullable List<Guard> guardsOf(
            Set<String> spaces, List<ParameterRecorder.Call> parameters, List<Object> rows) {
        if (sources.isEmpty() || rows.size() > MAX_ROWS) {
            return null;
        }
        Set<Guard> guards = new LinkedHashSet<>(choice.guardsOf(spaces, parameters));
        for (Object row : rows) {
            if (!(row instanceof Object[] values) || values.length != width) {
                return null;
            }
            for (Source source : sources) {
                // An outer join may have found no row. Otherwise a missing identifier gets the guard of the table.
                if (values[source.id] != null
                        || source.items.stream().map(item -> values[item]).anyMatch(Objects::nonNull)) {
                    guards.addAll(source.layout.ofRow(values[source.id]));
                }
            }
        }
        return List.copyOf(guards);
    }
}
