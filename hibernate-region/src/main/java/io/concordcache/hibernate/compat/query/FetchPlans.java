package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import jakarta.persistence.FetchType;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.hibernate.LockMode;
import org.hibernate.LockOptions;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.FetchTiming;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.graph.AttributeNode;
import org.hibernate.graph.Graph;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.internal.ToOneAttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.collection.internal.SelectEagerCollectionFetch;
import org.hibernate.sql.results.graph.entity.internal.EntityInitializerImpl;
import org.jspecify.annotations.Nullable;

/** Answers questions about entity graphs and fetch profiles for which Hibernate has no stable SPI. */
public final class FetchPlans {
    private FetchPlans() {}

    /** Returns whether an entity graph or a fetch profile changes how the entity is loaded. Hibernate ignores both on a hit. */
    public static boolean affect(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
        return entity != null
                && (entity.isAffectedByEntityGraph(influencers)
                        || entity.isAffectedByEnabledFetchProfiles(influencers));
    }

    /** Returns what the statement of a load by id would fetch now. */
    @SuppressWarnings({"deprecation", "removal"}) // the builder takes LockOptions
    public static FetchParent ofLoad(SharedSessionContractImplementor session, EntityPersister entity) {
        Class<?>[] types = ((Method) Coupling.LOADER_SELECT.member()).getParameterTypes();
        ModelPart id = entity.getIdentifierMapping();
        Consumer<Object> parameters = ignored -> {};
        Object[] arguments = new Object[types.length];
        arguments[0] = entity;
        arguments[2] = types[2] == List.class ? List.of(id) : id; // either overload may have been found
        arguments[4] = 1;
        arguments[5] = session.getLoadQueryInfluencers();
        arguments[6] = new LockOptions(LockMode.NONE);
        arguments[7] = parameters;
        if (types.length > 9) {
            arguments[8] = Coupling.NEW_ALIASES.newInstance();
        }
        arguments[types.length - 1] = session.getFactory();
        Object select = Objects.requireNonNull(Coupling.LOADER_SELECT.getOrNull(entity, arguments));
        return (FetchParent) ((List<?>) Coupling.SELECT_RESULTS.get(select)).getFirst();
    }

    /** Returns whether a load initializes the part. A collection that gets its own statement claims to be delayed. */
    public static boolean isImmediate(Fetch fetch) {
        return fetch.getTiming() == FetchTiming.IMMEDIATE || fetch instanceof SelectEagerCollectionFetch;
    }

    /** Returns whether a node of the session's entity graph has an option of Hibernate 8, such as its own cache mode. */
    public static boolean hasNodeOptions(SharedSessionContractImplementor session) {
        Graph<?> graph =
                session.getLoadQueryInfluencers().getEffectiveEntityGraph().getGraph();
        return graph != null && Coupling.GRAPH_NODE_OPTIONS.exists() && hasOptions(graph);
    }

    /** Returns whether Hibernate 8 asks for an entity although it has the row, as it does for a fetch with its own retrieve mode. */
    public static boolean hasRowOf(SharedSessionContractImplementor session, EntityPersister entity, Object id) {
        if (!Coupling.GRAPH_NODE_OPTIONS.exists()) {
            return false;
        }
        EntityHolder holder =
                session.getPersistenceContextInternal().getEntityHolder(session.generateEntityKey(id, entity));
        return holder != null
                && holder.getEntity() == null
                && holder.getEntityInitializer() instanceof EntityInitializerImpl;
    }

    private static boolean hasOptions(Graph<?> graph) {
        for (AttributeNode<?> node : graph.getAttributeNodeList()) {
            Collection<?> options = (Collection<?>) Coupling.GRAPH_NODE_OPTIONS.get(node);
            if (!options.stream().allMatch(FetchType.class::isInstance) || haveOptions(node.getSubGraphs())) {
                return true;
            }
        }
        return haveOptions((Map<?, ?>) Coupling.TREATED_SUBGRAPHS.get(graph));
    }

    private static boolean haveOptions(Map<?, ?> subgraphs) {
        return subgraphs.values().stream().anyMatch(each -> hasOptions((Graph<?>) each));
    }

    /** Returns whether a proxy can stand for the target of a to-one association without a look at its row. */
    public static boolean allowsProxy(ModelPart part) {
        return part instanceof ToOneAttributeMapping toOne
                && !toOne.hasNotFoundAction()
                && !toOne.getEntityMappingType().isConcreteProxy()
                && ModelInternals.refersToPrimaryKey(part)
                && !(ModelInternals.isOneToOne(part) && toOne.isNullable());
    }

    /** Leaves some of the eager collections that the session has yet to load uninitialized. */
    public static void keepLazy(SharedSessionContractImplementor session, Predicate<PersistentCollection<?>> which) {
        if (Coupling.EAGER_COLLECTIONS.getOrNull(session.getPersistenceContextInternal()) instanceof List<?> pending) {
            pending.removeIf(each -> which.test((PersistentCollection<?>) each));
        }
    }
}
