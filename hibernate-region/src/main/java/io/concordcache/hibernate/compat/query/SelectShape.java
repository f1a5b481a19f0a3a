package io.concordcache.hibernate.compat.query;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the rows of a statement that Hibernate has generated say about the entities and collections in them. Immutable.
 *
 * @param collections by role, those whose elements the statement selects
 * @param alteredEntities the root entities that may have the wrong class, or another reference than their row has
 * @param joinedTargets the root entities that it joins as the targets of references
 * @param isQuery whether it is an HQL or criteria query, and no load by key
 * @param loadedRole the collection whose loader this is, or null
 * @param isBySubselect whether that loader finds the owners by repeating a query, whose result may have changed
 */
public record SelectShape(
        Map<String, Coverage> collections,
        Set<String> alteredEntities,
        Set<String> joinedTargets,
        boolean isQuery,
        @Nullable String loadedRole,
        boolean isBySubselect) {
    /** How the rows of a collection compare with those of a load by key, from worst to best. */
    public enum Coverage {
        /** Elements may be missing, or in another order. */
        PARTIAL,
        /** Each element is there, but other joins may repeat it. */
        REPEATED,
        EXACT
    }

    public Coverage coverageOf(String role) {
        return collections.getOrDefault(role, Coverage.PARTIAL);
    }

    /** Returns the shape of an execution that may stop or pause within a collection. */
    public SelectShape truncated() {
        return new SelectShape(
                collections.keySet().stream().collect(Collectors.toMap(role -> role, role -> Coverage.PARTIAL)),
                alteredEntities,
                joinedTargets,
                isQuery,
                null,
                false);
    }
}
