package io.concordcache.hibernate.access;

import io.concordcache.hibernate.compat.event.MultiLoadDecorator;
import io.concordcache.hibernate.compat.event.PersistObserver;
import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.SpecialOneToOneType;

/** Finds the requests for an entity in which Hibernate would use a hit wrongly. */
final class EntityHitCheck {
    private EntityHitCheck() {}

    /** Returns false if the request must be a miss. Warns where that costs SQL. */
    static boolean allows(
            SharedSessionContractImplementor session, EntityPersister entity, Object id, RegionContext context) {
        if (FetchPlans.hasRowOf(session, entity, id)) {
            return false; // a hit would skip the post-load callbacks, and what the row holds of the associations
        }
        if (!(session instanceof EventSource)) {
            return allowsStateless(session, session.generateEntityKey(id, entity), context);
        }
        if ((entity.hasCascades() || entity.hasSubclasses())
                && session.getLoadQueryInfluencers().getEnabledCascadingFetchProfile() != null) {
            return false; // the load of a merge also fetches the lazy associations that cascade
        }
        if (entity.hasSubclasses()
                && context.mapping().limitations().hasSubclassReferencedByUniqueKey(entity.getRootEntityName())
                && session.getPersistenceContextInternal().getProxy(session.generateEntityKey(id, entity)) != null) {
            return false; // while it assembles a hit, Hibernate would assign the superclass's proxy to such a reference
        }
        SessionReads reads = TransactionSync.of(session).reads();
        LoadEventListener.LoadType load = reads.loadType();
        if (load != null && load.isAllowProxyCreation() && replacesProxies(entity)) {
            return false;
        }
        if ((load == LoadEventListener.GET || load == LoadEventListener.IMMEDIATE_LOAD)
                && entity.getIdentifierMapping().isVirtual()
                && entity.isInstance(id)) {
            context.warnOnce(
                    new Role(Role.Kind.ENTITY, entity.getRootEntityName()),
                    "A find of " + entity.getRootEntityName()
                            + " reads the database, because the entity is its own identifier, which a hit would not fill. Use @IdClass or @EmbeddedId");
            return false;
        }
        if (load != null && !entity.getBytecodeEnhancementMetadata().isEnhancedForLazyLoading()) {
            return true;
        }
        EntityKey key = session.generateEntityKey(id, entity);
        EntityHolder holder = session.getPersistenceContextInternal().getEntityHolder(key);
        if (load == null && reads.multiLoad() != null) {
            if (holder == null || MultiLoadDecorator.RESPECTS_SESSION) {
                return true;
            }
            context.warnOnce(
                    "findMultiple reads the entities that are already in the session from the database, because this version of Hibernate would overwrite them on a hit. Enable its session check, or use Hibernate 7.4.13 or later");
            return false;
        }
        // Hibernate takes a hit as proof that an instance with this id is not new.
        if (load == null
                && reads.query() == null
                && (SessionInternals.isRemoved(session, key) || PersistObserver.isUnannounced(session.getFactory()))) {
            return false;
        }
        return holder == null
                || holder.getEntity() == null
                || !holder.isInitialized()
                || !lacksEagerAttribute(holder.getDescriptor(), holder.getEntity());
    }

    private static boolean allowsStateless(
            SharedSessionContractImplementor session, EntityKey key, RegionContext context) {
        if (SessionInternals.losesRunningQueryOnHit(session)) {
            context.warnOnce(
                    "The queries of stateless sessions read eager associations from the database, because this version of Hibernate would fail on a hit. Use Hibernate 7.4, or join fetch");
            return false;
        }
        if (hasOneToOneById(key.getPersister())) {
            context.warnOnce(
                    "Stateless sessions read entities from the database if they have a one-to-one without a column of its own, because a hit would leave it null");
            return false;
        }
        // Some versions keep a procedure's entities, and a hit would overwrite them.
        return !session.getPersistenceContextInternal().containsEntity(key);
    }

    /** Hibernate finds its target by the owner's id, for which it asks the session. A stateless one does not know it. */
    private static boolean hasOneToOneById(EntityPersister entity) {
        return Stream.concat(Stream.of(entity), entity.getSubMappingTypes().stream())
                .flatMap(each -> Stream.of(each.getEntityPersister().getPropertyTypes()))
                .anyMatch(type -> type instanceof OneToOneType && !(type instanceof SpecialOneToOneType));
    }

    /** For such an entity Hibernate returns a hit instead of a proxy, but without its post-load callbacks. */
    private static boolean replacesProxies(EntityPersister entity) {
        return entity.hasSubclasses()
                && entity.getBytecodeEnhancementMetadata().isEnhancedForLazyLoading()
                && entity.getRepresentationStrategy().getProxyFactory() != null;
    }

    /** A fetch graph can leave out an attribute that is not mapped as lazy. Hibernate would read it from a hit as null. */
    private static boolean lacksEagerAttribute(EntityPersister entity, Object instance) {
        String[] names = entity.getPropertyNames();
        return IntStream.range(0, names.length)
                .anyMatch(i -> !entity.getPropertyLaziness()[i]
                        && !entity.getPropertyTypes()[i].isCollectionType()
                        && !Hibernate.isPropertyInitialized(instance, names[i]));
    }
}
