package io.concordcache.hibernate.compat.query;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.entity.EntityResultGraphNode;

/**
 * What a cached result of an entity's loader would hold.
 *
 * @param entities begin with the one that it loads
 */
public record LoaderContents(List<EntityPersister> entities, boolean hasCollection) {
    /** The query region of all such results. */
    public static final String REGION = "concord-loads-by-key";

    public static LoaderContents of(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        List<EntityPersister> entities = new ArrayList<>(List.of(rootOf(select, session)));
        boolean hasCollection =
                new ResultContents(entity -> !entities.add(entity), _ -> true).anyIn(select, List.of(), session);
        return new LoaderContents(entities, hasCollection);
    }

    /** Tests a value of the query cache, whose last item is the number of its rows. */
    public static boolean hasRow(Object result) {
        List<Object> items = QueryCacheInternals.rows(result);
        return items == null || !(items.isEmpty() || items.getLast().equals(0));
    }

    public static EntityPersister rootOf(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        EntityResultGraphNode root = (EntityResultGraphNode) QueryInternals.mappingProducer(select)
                .resolve(null, session.getLoadQueryInfluencers(), session.getFactory())
                .getDomainResults()
                .getFirst();
        return root.getEntityValuedModelPart().getEntityMappingType().getEntityPersister();
    }
}
