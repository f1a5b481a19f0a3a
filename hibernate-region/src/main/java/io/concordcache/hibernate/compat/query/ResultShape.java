package io.concordcache.hibernate.compat.query;

import java.util.List;
import java.util.Map;

/**
 * What may differ between two cached results of a query on the same data.
 *
 * @param isScalar whether it selects only basic values, so that Hibernate caches all columns of all rows
 * @param hasOneSource whether it reads a single entity without joins
 * @param isOrderedById whether it has one row for each entity, and its order includes that entity's identifier
 * @param elementOrder if it loads nothing but a one-to-many collection, by its role the columns of the elements by which it sorts
 */
public record ResultShape(
        boolean isScalar, boolean hasOneSource, boolean isOrderedById, Map<String, List<String>> elementOrder) {
    public static final ResultShape UNKNOWN = new ResultShape(false, false, false, Map.of());
}
