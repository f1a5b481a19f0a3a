package io.concordcache.hibernate.sql;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows and columns that a select reads. Names are {@linkplain SqlText#normalize normalized}. Immutable.
 *
 * @param sources empty if the text is not understood
 * @param width the number of select items
 */
public record SelectText(List<Source> sources, int width) {
    public static final SelectText OPAQUE = new SelectText(List.of(), 0);

    /**
     * One occurrence of a table.
     *
     * @param items for each column that is a select item by itself, the index of the first such item
     * @param evaluated the columns that occur anywhere else
     * @param bounds by column. A row with any other value has no effect on the result
     */
    public record Source(String table, Map<String, Integer> items, Set<String> evaluated, Map<String, Bound> bounds) {
        public Set<String> selected() {
            return items.keySet();
        }
    }

    /**
     * The values of which a column equals one, apart from the case of text.
     *
     * @param values each a {@link Parameter}, a {@link Long} or a {@link String}
     * @param isJoined whether that follows from its equality with another column
     */
    public record Bound(List<Object> values, boolean isJoined) {}

    /** A JDBC parameter, whose index counts from 1. */
    public record Parameter(int index) {}
}
