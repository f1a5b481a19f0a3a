package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.query.QueryInternals;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.DomainResult;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.embeddable.EmbeddableResultGraphNode;
import org.hibernate.sql.results.graph.entity.AbstractEntityResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Handles query results with a shallow cache layout, which contain only the ids of their entities or collections. Thread-safe. */
public final class ShallowResultCheck {
    private final RegionContext context;

    /** Null until the mapping is known. */
    private volatile @Nullable Boolean isLayoutUsed;

    public ShallowResultCheck(RegionContext context) {
        this.context = context;
    }

    private boolean isLayoutUsed() {
        Boolean known = isLayoutUsed;
        if (known == null) {
            Set<Boolean> layouts = new HashSet<>();
            MappingMetamodelImplementor model = context.sessionFactory().getMappingMetamodel();
            model.forEachEntityDescriptor(entity -> layouts.add(entity.useShallowQueryCacheLayout()));
            model.forEachCollectionDescriptor(collection -> layouts.add(collection.useShallowQueryCacheLayout()));
            known = layouts.contains(true);
            isLayoutUsed = known;
        }
        return known;
    }

    /**
     * Prefetches what the result of the session's current query refers to, and returns whether a hit costs no more statements than the query.
     *
     * @param result Hibernate's list: optional column metadata, the rows, and their count
     */
    public boolean isWorthServing(SharedSessionContractImplementor session, Supplier<@Nullable List<Object>> result) {
        SessionReads.Query query = TransactionSync.of(session).reads().query();
        List<Object> items = isLayoutUsed() ? result.get() : null;
        if (items == null || items.size() < 2 || query == null) {
            return true;
        }
        if (TransactionSync.of(session).origin().fetchesPartially()) {
            return false; // a hit would have the whole collection
        }
        JdbcValuesMetadata metadata = items.get(0) instanceof JdbcValuesMetadata columns ? columns : null;
        ReferenceWalk walk = ReferenceWalk.ofHit(session, context);
        try {
            JdbcValuesMapping mapping = QueryInternals.mappingProducer(query.statement())
                    .resolve(metadata, session.getLoadQueryInfluencers(), session.getFactory());
            Rows rows = new Rows(
                    items.subList(metadata == null ? 0 : 1, items.size() - 1),
                    mapping.getValueIndexesToCacheIndexes(),
                    session.getFactory(),
                    walk);
            for (DomainResult<?> selection : mapping.getDomainResults()) {
                if (selection instanceof FetchParent parent) {
                    rows.addReferences(parent, null);
                }
            }
        } catch (RuntimeException e) {
            return true; // a native query that was cached with another result mapping; Hibernate decides
        }
        return walk.finish() <= 1 && walk.isExact();
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Rows(List<Object> rows, int[] cacheIndexes, SessionFactoryImplementor factory, ReferenceWalk walk) {
        /** @param ownerId the identifier of the enclosing entity */
        void addReferences(FetchParent node, @Nullable Fetch ownerId) {
            Fetch id = ownerId;
            if (QueryInternals.resultOf(node) instanceof AbstractEntityResultGraphNode result) {
                id = result.getIdentifierFetch();
                EntityPersister entity =
                        result.getEntityValuedModelPart().getEntityMappingType().getEntityPersister();
                if (entity.useShallowQueryCacheLayout()) {
                    addEach(entity, null, id, FetchTree.of(node));
                    return;
                }
            } else if (node instanceof Fetch fetch
                    && fetch.getFetchedMapping() instanceof PluralAttributeMapping plural
                    && plural.getCollectionDescriptor().useShallowQueryCacheLayout()) {
                CollectionPersister collection = plural.getCollectionDescriptor();
                addEach(null, collection, ModelInternals.isKeyedByOwnerId(collection) ? id : null, FetchTree.of(node));
                return;
            }
            for (Fetch fetch : QueryInternals.fetchesOf(node)) {
                if (fetch instanceof FetchParent child && QueryInternals.isJoined(fetch)) {
                    addReferences(child, id);
                }
            }
        }

        private void addEach(
                @Nullable EntityPersister entity,
                @Nullable CollectionPersister collection,
                @Nullable Fetch id,
                FetchTree fetches) {
            Function<Object, @Nullable Object> reader = id == null ? null : readerOf(id);
            for (Object row : rows) {
                Object value = reader == null ? null : reader.apply(row);
                if (value != null || reader == null) {
                    walk.add(new Reference(entity, collection, value, fetches, null));
                }
            }
        }

        /** Returns a function from a row to a disassembled identifier, or to null if an outer join has found none. */
        private Function<Object, @Nullable Object> readerOf(Fetch id) {
            if (id instanceof EmbeddableResultGraphNode composite) {
                List<Function<Object, @Nullable Object>> parts = new ArrayList<>();
                QueryInternals.fetchesOf(composite).forEach(part -> parts.add(readerOf(part)));
                return row -> parts.get(0).apply(row) == null
                        ? null
                        : parts.stream()
                                .<@Nullable Object>map(part -> part.apply(row))
                                .toArray();
            }
            BitSet columns = new BitSet();
            id.collectValueIndexesToCache(columns);
            int index = cacheIndexes[columns.nextSetBit(0)];
            JdbcMapping type = id.getFetchedMapping().getJdbcMapping(0);
            return row -> {
                Object column = row instanceof Object[] values ? values[index] : row;
                return column != null && type instanceof Type basic
                        ? basic.disassemble(type.convertToDomainValue(column), factory)
                        : column;
            };
        }
    }
}
