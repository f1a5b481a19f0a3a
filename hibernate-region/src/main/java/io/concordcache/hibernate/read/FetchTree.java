package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.query.QueryInternals;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;

/** What a statement fetches below one entity, embeddable or collection. Compared by identity. */
final class FetchTree {
    /** The part is loaded as it is mapped. */
    static final FetchTree EMPTY = new FetchTree(Map.of(), false);

    /** As {@link #EMPTY}, and a fetch plan requires the part to be initialized. */
    static final FetchTree REQUIRED = new FetchTree(Map.of(), false);

    /** A fetch plan leaves the part uninitialized, although it is mapped as eager. */
    static final FetchTree OMITTED = new FetchTree(Map.of(), false);

    private final Map<String, FetchTree> parts;
    private final boolean isPlan;

    private FetchTree(Map<String, FetchTree> parts, boolean isPlan) {
        this.parts = parts;
        this.isPlan = isPlan;
    }

    /** Returns the joins of a query. */
    static FetchTree of(FetchParent parent) {
        Map<String, FetchTree> joined = new HashMap<>();
        for (Fetch fetch : QueryInternals.fetchesOf(parent)) {
            if (fetch instanceof FetchParent child && QueryInternals.isJoined(fetch)) {
                joined.put(fetch.getFetchedMapping().getPartName(), of(child));
            }
        }
        return joined.isEmpty() ? EMPTY : new FetchTree(joined, false);
    }

    /** Returns a part that a fetch plan joins, given the parts below it by name. */
    static FetchTree ofPlan(Map<String, FetchTree> parts) {
        return new FetchTree(parts, true);
    }

    boolean isPlan() {
        return isPlan;
    }

    boolean isRequired() {
        return isPlan || this == REQUIRED;
    }

    /** Returns whether the mapping alone decides what is loaded below the part. */
    boolean isEmpty() {
        return !isPlan && parts.isEmpty();
    }

    /** Returns whether nothing below the part is joined or omitted. */
    boolean isLeaf() {
        return this != OMITTED && parts.values().stream().allMatch(each -> isPlan && !each.isPlan && each != OMITTED);
    }

    boolean contains(ModelPart part) {
        return !isEmpty() && parts.containsKey(part.getPartName());
    }

    FetchTree below(ModelPart part) {
        return isEmpty() ? EMPTY : parts.getOrDefault(part.getPartName(), EMPTY);
    }
}
