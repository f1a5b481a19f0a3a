package io.concordcache.hibernate.compat.query;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.entity.AbstractEntityResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;

/** The entities and collections whose state a cached query result holds. A shallow layout holds only their keys. */
public record ResultContents(List<EntityPersister> entities, List<CollectionPersister> collections) {
    static ResultContents of(JdbcValuesMapping mapping) {
        ResultContents found = new ResultContents(new ArrayList<>(), new ArrayList<>());
        for (Object each : mapping.getDomainResults()) {
            if (each instanceof FetchParent parent) {
                found.add(parent);
            }
        }
        return new ResultContents(List.copyOf(found.entities), List.copyOf(found.collections));
    }

    /** Tests a value of the query cache, whose last item is the number of its rows. */
    public static boolean hasRow(Object result) {
        List<Object> items = QueryCacheInternals.rows(result);
        return items == null || !(items.isEmpty() || items.getLast().equals(0));
    }

    private void add(FetchParent node) {
        if (QueryInternals.resultOf(node) instanceof AbstractEntityResultGraphNode result) {
            EntityPersister entity =
                    result.getEntityValuedModelPart().getEntityMappingType().getEntityPersister();
            if (entity.useShallowQueryCacheLayout()) {
                return;
            }
            entities.add(entity);
        } else if (node instanceof Fetch fetch && fetch.getFetchedMapping() instanceof PluralAttributeMapping plural) {
            if (plural.getCollectionDescriptor().useShallowQueryCacheLayout()) {
                return;
            }
            collections.add(plural.getCollectionDescriptor());
        }
        for (Fetch fetch : QueryInternals.fetchesOf(node)) {
            if (fetch instanceof FetchParent child && QueryInternals.isJoined(fetch)) {
                add(child);
            }
        }
    }
}
