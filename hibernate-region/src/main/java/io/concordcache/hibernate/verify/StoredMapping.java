package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The {@link StoredRows} of a session factory, each derived at its first use. Thread-safe. */
final class StoredMapping {
    private final RegionContext context;
    private final Map<String, StoredEntity> entities = new ConcurrentHashMap<>();
    private final Map<String, StoredEntity> eagerParts = new ConcurrentHashMap<>();
    private final Map<String, Boolean> opaque = new ConcurrentHashMap<>();
    private final Map<Role, Boolean> opaqueRoles = new ConcurrentHashMap<>();
    private final Map<String, StoredCollection> collections = new ConcurrentHashMap<>();

    StoredMapping(RegionContext context) {
        this.context = context;
    }

    /** Returns those of a concrete entity class, including its lazy attributes. */
    StoredEntity entity(String name) {
        StoredEntity known = entities.get(name);
        return known != null ? known : entities.computeIfAbsent(name, _ -> derive(name, true));
    }

    /** The same without lazy attributes, unless the state has one. */
    StoredEntity entity(String name, @Nullable Object[] state) {
        StoredEntity all = entity(name);
        return all.hasLazyValue(state) ? all : eagerParts.computeIfAbsent(name, _ -> derive(name, false));
    }

    private StoredEntity derive(String name, boolean withLazy) {
        return new StoredEntity(persister(name), context.mapping().entity(name).layout(), withLazy);
    }

    private EntityPersister persister(String name) {
        return context.sessionFactory().getMappingMetamodel().getEntityDescriptor(name);
    }

    /** Returns whether an update of the entity or of a subclass may write what cannot be compared. */
    boolean isOpaque(EntityPersister entity) {
        Boolean known = opaque.get(entity.getEntityName());
        return known != null
                ? known
                : opaque.computeIfAbsent(
                        entity.getEntityName(),
                        _ -> entity.isMutable()
                                && entity.getSubclassEntityNames().stream()
                                        .anyMatch(name -> entity(name).isOpaque()));
    }

    /** Returns whether a hit of the role may be written back, but cannot be compared with its rows. */
    boolean isOpaque(Role role) {
        Boolean known = opaqueRoles.get(role);
        return known != null ? known : opaqueRoles.computeIfAbsent(role, this::findOpaque);
    }

    private boolean findOpaque(Role role) {
        boolean hasLoader = context.mapping().loaderSql(role) != null;
        if (role.kind() == Role.Kind.COLLECTION) {
            StoredCollection stored =
                    collection(context.sessionFactory().getMappingMetamodel().getCollectionDescriptor(role.name()));
            return hasLoader ? stored.isRewritten() : stored.isOpaque();
        }
        EntityPersister entity = persister(role.name());
        return hasLoader ? entity.isMutable() : isOpaque(entity);
    }

    StoredCollection collection(CollectionPersister role) {
        StoredCollection known = collections.get(role.getRole());
        return known != null
                ? known
                : collections.computeIfAbsent(role.getRole(), _ -> new StoredCollection(role, context.mapping()));
    }
}
