package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.raft.core.value.Bytes;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.metamodel.mapping.SingularAttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that a cached natural id leads to an entity that has it. Until the next poll, plain SQL may have given the id to another row. An entity that is
 * not at hand costs one statement, whether it is loaded by its id or by its natural id.
 */
final class NaturalIdHitCheck {
    private final SharedSessionContractImplementor session;
    private final EntityPersister root;
    private final RegionKey naturalId;

    NaturalIdHitCheck(SharedSessionContractImplementor session, String entityName, RegionKey naturalId) {
        this.session = session;
        this.root = session.getFactory().getMappingMetamodel().getEntityDescriptor(entityName);
        this.naturalId = naturalId;
    }

    boolean allows(Object id) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        Object managed = entities.getEntity(session.generateEntityKey(id, root));
        EntityEntry state = managed == null ? null : entities.getEntry(managed);
        if (managed != null && state != null) {
            return state.getStatus() == Status.LOADING || matchesInstance(managed);
        }
        if (!(root.getCacheAccessStrategy() instanceof EntityAccess access)) {
            return false;
        }
        Bytes key = DomainAccess.bytes(
                access.generateCacheKey(id, root, session.getFactory(), session.getTenantIdentifier()));
        Object stored = access.isReadable(session, key, root)
                ? access.read(session, key, access.region().prepareRead(key))
                : null;
        Object value = stored == null
                ? null
                : access.context().values().conversions().of(root).restore(stored, root, session);
        if (value == null) {
            return false;
        }
        CacheEntry entry = (CacheEntry) root.getCacheEntryStructure().destructure(value, session.getFactory());
        return matchesState(entry.getDisassembledState());
    }

    private boolean matchesInstance(Object entity) {
        Object values = root.getNaturalIdMapping().extractNaturalIdFromEntity(entity);
        return values != null
                && naturalId
                        .bytes()
                        .equals(DomainAccess.bytes(
                                root.getNaturalIdCacheAccessStrategy().generateCacheKey(values, root, session)));
    }

    private boolean matchesState(Serializable[] state) {
        List<SingularAttributeMapping> attributes = root.getNaturalIdMapping().getNaturalIdAttributes();
        Object[] values = naturalId.id() instanceof Object[] several ? several : new Object[] {naturalId.id()};
        return values.length == attributes.size()
                && IntStream.range(0, values.length).allMatch(i -> {
                    int position = attributes.get(i).getStateArrayPosition();
                    return matches(root.getPropertyTypes()[position], values[i], state[position]);
                });
    }

    private boolean matches(Type type, @Nullable Object value, @Nullable Serializable cached) {
        if (value == null || cached == null) {
            return value == null && cached == null;
        }
        if (!type.getReturnedClass().isInstance(value)) {
            return value.equals(cached); // the id of an associated entity
        }
        return type instanceof BasicType<?>
                ? type.isEqual(value, type.assemble(cached, session, null))
                : Objects.deepEquals(type.disassemble(value, session.getFactory()), cached);
    }
}
