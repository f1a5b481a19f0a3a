package io.concordcache.hibernate.compat.query;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.DomainResult;
import org.hibernate.sql.results.graph.entity.EntityResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;

/**
 * What a cached result of a loader's select would hold.
 *
 * @param entities begin with those that it selects, which are followed by those that it joins
 * @param hasOnlyEntities false if it joins a collection, or selects a lazy attribute that is no to-one association
 * @param hasColumns false if it would hold no column, which Hibernate asserts against. A load by id does not select the id
 */
public record LoaderContents(List<EntityPersister> entities, boolean hasOnlyEntities, boolean hasColumns) {
    /** The query region of all such results. */
    public static final String REGION = "concord-loads-by-key";

    public static LoaderContents of(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        JdbcValuesMapping mapping = QueryInternals.mappingProducer(select)
                .resolve(null, session.getLoadQueryInfluencers(), session.getFactory());
        List<EntityPersister> entities = new ArrayList<>();
        for (DomainResult<?> result : mapping.getDomainResults()) {
            if (result instanceof EntityResultGraphNode entity) {
                entities.add(
                        entity.getEntityValuedModelPart().getEntityMappingType().getEntityPersister());
            }
        }
        boolean selectsEntities = entities.size() == mapping.getDomainResults().size();
        ResultContents joined = ResultContents.of(mapping);
        entities.addAll(joined.entities());
        return new LoaderContents(
                entities, selectsEntities && joined.collections().isEmpty(), mapping.getRowToCacheSize() > 0);
    }
}
