package io.concordcache.hibernate.read;

import io.concordcache.hibernate.mapping.ReflectiveGetter;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.entity.EntityFetch;
import org.hibernate.sql.results.graph.entity.internal.EntityFetchJoinedImpl;

/** The associations that a query joins below one entity, embeddable or collection. Compared by identity. */
final class FetchTree {
    private static final ReflectiveGetter FETCHES = new ReflectiveGetter("getFetches");

    static final FetchTree EMPTY = new FetchTree();

    private final Map<String, FetchTree> joined = new HashMap<>();

    private FetchTree() {}

    @SuppressWarnings("unchecked") // each version's list type is an Iterable<Fetch>
    static Iterable<Fetch> fetchesOf(FetchParent parent) {
        return (Iterable<Fetch>) FETCHES.get(parent);
    }

    static FetchTree of(FetchParent parent) {
        FetchTree tree = new FetchTree();
        for (Fetch fetch : fetchesOf(parent)) {
            if (fetch instanceof FetchParent child && isJoined(fetch)) {
                tree.joined.put(fetch.getFetchedMapping().getPartName(), of(child));
            }
        }
        return tree.isEmpty() ? EMPTY : tree;
    }

    /** A circular fetch of an entity claims a table group, although it has no join. */
    static boolean isJoined(Fetch fetch) {
        return fetch instanceof EntityFetch ? fetch instanceof EntityFetchJoinedImpl : fetch.hasTableGroup();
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
