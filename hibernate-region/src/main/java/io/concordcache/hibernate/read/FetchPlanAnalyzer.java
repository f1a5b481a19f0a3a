package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.query.QueryInternals;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.hibernate.engine.FetchTiming;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.DiscriminatedAssociationModelPart;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.Fetchable;
import org.jspecify.annotations.Nullable;

/**
 * Derives a {@link FetchTree} from the statement that a miss would run. The entity graph itself would say too much, because each version of Hibernate ignores
 * some subgraphs. Used once.
 */
final class FetchPlanAnalyzer {
    private final CacheMapping mapping;
    private boolean isSupported = true;

    private FetchPlanAnalyzer(CacheMapping mapping) {
        this.mapping = mapping;
    }

    /** Returns null if hits cannot reproduce the session's plan for the entity. */
    static @Nullable FetchTree analyze(
            SharedSessionContractImplementor session, EntityPersister entity, CacheMapping mapping) {
        FetchPlanAnalyzer analyzer = new FetchPlanAnalyzer(mapping);
        FetchTree tree = analyzer.ofJoin(entity, FetchPlans.ofLoad(session, entity));
        return analyzer.isSupported && !FetchPlans.hasNodeOptions(session) ? tree : null;
    }

    private FetchTree ofJoin(ModelPart part, FetchParent parent) {
        isSupported &= isCachedAsJoined(part);
        Map<String, FetchTree> parts = new HashMap<>();
        Set<String> associations = new HashSet<>();
        for (Fetch fetch : QueryInternals.fetchesOf(parent)) {
            Fetchable child = fetch.getFetchedMapping();
            FetchTree below = ofFetch(fetch);
            if (below != null) {
                parts.put(child.getPartName(), below);
            }
            // Subclasses may have different attributes of one name.
            isSupported &= child instanceof BasicValuedModelPart
                    || associations.add(child.getPartName())
                    || !parts.containsKey(child.getPartName());
        }
        return FetchTree.ofPlan(parts);
    }

    /** A join ignores custom loaders, and also fetches the associations in an identifier. */
    private boolean isCachedAsJoined(ModelPart part) {
        if (part instanceof EntityValuedModelPart target) {
            EntityPersister entity = target.getEntityMappingType().getEntityPersister();
            return !References.hasAssociation(entity.getIdentifierType())
                    && mapping.loaderSql(new Role(Role.Kind.ENTITY, entity.getRootEntityName())) == null;
        }
        return !(part instanceof PluralAttributeMapping plural)
                || mapping.loaderSql(new Role(
                                Role.Kind.COLLECTION,
                                plural.getCollectionDescriptor().getRole()))
                        == null;
    }

    /** Returns null for a part that neither the statement nor a hit loads. */
    private @Nullable FetchTree ofFetch(Fetch fetch) {
        Fetchable part = fetch.getFetchedMapping();
        boolean isFetched = FetchPlans.isImmediate(fetch);
        if (part instanceof DiscriminatedAssociationModelPart) {
            isSupported &= !isFetched && !isMappedAsEager(part);
            return null;
        }
        if (fetch instanceof FetchParent child
                && (part instanceof EmbeddableValuedModelPart || QueryInternals.isJoined(fetch))) {
            return ofJoin(part, child);
        }
        return isFetched ? FetchTree.REQUIRED : ofDelayed(part);
    }

    private static @Nullable FetchTree ofDelayed(Fetchable part) {
        if (part instanceof BasicValuedModelPart) {
            return null;
        }
        boolean mayBeLazy = part instanceof PluralAttributeMapping plural
                ? !plural.getCollectionDescriptor().isArray()
                : FetchPlans.allowsProxy(part);
        if (!mayBeLazy) {
            return FetchTree.EMPTY;
        }
        return isMappedAsEager(part) ? FetchTree.OMITTED : null;
    }

    private static boolean isMappedAsEager(Fetchable part) {
        return part.getMappedFetchOptions().getTiming() == FetchTiming.IMMEDIATE;
    }
}
