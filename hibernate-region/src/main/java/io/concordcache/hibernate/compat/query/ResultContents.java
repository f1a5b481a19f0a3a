package io.concordcache.hibernate.compat.query;

import java.util.List;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.entity.AbstractEntityResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;

/** Looks for entities and collections whose state a cached query result holds. A shallow layout holds only their keys. */
public record ResultContents(Predicate<EntityPersister> entities, Predicate<CollectionPersister> collections) {
    /** Returns whether the result of a statement may hold one that matches. */
    public boolean anyIn(JdbcOperationQuery statement, Object result, SharedSessionContractImplementor session) {
        if (!hasRow(result)) {
            return false;
        }
        List<Object> rows = QueryCacheInternals.rows(result);
        JdbcValuesMetadata metadata =
                rows != null && rows.getFirst() instanceof JdbcValuesMetadata first ? first : null;
        try {
            return anyIn(QueryInternals.mappingProducer(statement)
                    .resolve(metadata, session.getLoadQueryInfluencers(), session.getFactory()));
        } catch (RuntimeException _) {
            return false; // a native query with another result mapping; Hibernate decides
        }
    }

    /** Tests a value of the query cache, whose last item is the number of its rows. */
    public static boolean hasRow(Object result) {
        List<Object> items = QueryCacheInternals.rows(result);
        return items == null || !(items.isEmpty() || items.getLast().equals(0));
    }

    boolean anyIn(JdbcValuesMapping mapping) {
        return mapping.getDomainResults().stream()
                .anyMatch(each -> each instanceof FetchParent parent && anyIn(parent));
    }

    private boolean anyIn(FetchParent node) {
        if (QueryInternals.resultOf(node) instanceof AbstractEntityResultGraphNode result) {
            EntityPersister entity =
                    result.getEntityValuedModelPart().getEntityMappingType().getEntityPersister();
            if (entity.useShallowQueryCacheLayout()) {
                return false;
            }
            if (entities.test(entity)) {
                return true;
            }
        } else if (node instanceof Fetch fetch && fetch.getFetchedMapping() instanceof PluralAttributeMapping plural) {
            if (plural.getCollectionDescriptor().useShallowQueryCacheLayout()) {
                return false;
            }
            if (collections.test(plural.getCollectionDescriptor())) {
                return true;
            }
        }
        for (Fetch fetch : QueryInternals.fetchesOf(node)) {
            if (fetch instanceof FetchParent child && QueryInternals.isJoined(fetch) && anyIn(child)) {
                return true;
            }
        }
        return false;
    }
}
