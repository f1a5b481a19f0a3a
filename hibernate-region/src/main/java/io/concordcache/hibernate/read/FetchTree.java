package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.QueryInternals;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;

/** The associations that a query joins below one entity, embeddable or collection. Compared by identity. */
final class FetchTree {

    static final FetchTree EMPTY = new FetchTree();

    private final Map<String, FetchTree> joined = new HashMap<>();

    private FetchTree() {}

    static FetchTree of(FetchParent parent) {
        FetchTree tree = new FetchTree();
        for (Fetch fetch : QueryInternals.fetchesOf(parent)) {
            if (fetch instanceof FetchParent child && QueryInternals.isJoined(fetch)) {
                tree.joined.put(fetch.getFetchedMapping().getPartName(), of(child));
            }
        }
        return tree.isEmpty() ? EMPTY : tree;
    }

    boolean isEmpty() {
        return joined.isEmpty();
    }

    boolean joins(ModelPart part) {
        return !isEmpty() && joined.containsKey(part.getPartName());
    }

    FetchTree below(ModelPart part) {
        return isEmpty() ? this : joined.getOrDefault(part.getPartName(), EMPTY);
    }
}
