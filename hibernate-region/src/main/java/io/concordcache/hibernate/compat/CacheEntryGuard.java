package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.raft.marshal.ImmutableTypes;
import java.sql.Blob;
import java.sql.Clob;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CacheEntryStructure;
import org.hibernate.cache.spi.entry.StructuredCacheEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.hibernate.type.UserComponentType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an entity's state out of the cache if Hibernate cannot disassemble it, which would fail the load or flush, or if it would lose data. Thread-safe. */
public final class CacheEntryGuard implements AbstractEntityPersister.CacheEntryHelper {
    private static final Logger LOG = LoggerFactory.getLogger(CacheEntryGuard.class);

    /** The version of an entry that stands in for such state. */
    private static final Object UNCACHEABLE = new Object();

    /** Decides whether a hit would give an attribute's value back. */
    public interface AttributeCheck {
        /** Tests a value, and the state into which its type has disassembled it. */
        boolean keepsState(
                Type type, @Nullable Object value, @Nullable Object state, SharedSessionContractImplementor session);
    }

    private final EntityPersister entity;
    private final AttributeCheck check;

    /** The positions of the attributes whose state may hold objects of the application's classes. */
    private final int[] checkedAttributes;

    private final AbstractEntityPersister.CacheEntryHelper standard;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private CacheEntryGuard(EntityPersister entity, AttributeCheck check) {
        this.entity = entity;
        this.check = check;
        Type[] types = entity.getPropertyTypes();
        checkedAttributes =
                IntStream.range(0, types.length).filter(i -> !isPlain(types[i])).toArray();
        standard = (AbstractEntityPersister.CacheEntryHelper) Coupling.ENTRY_BUILDER.get(entity);
        // Startup has named the LOBs.
        hasWarned.set(Stream.of(entity.getPropertyTypes())
                .anyMatch(type -> type instanceof BasicType
                        && (Blob.class.isAssignableFrom(type.getReturnedClass())
                                || Clob.class.isAssignableFrom(type.getReturnedClass()))));
    }

    private boolean isPlain(Type type) {
        if (type instanceof EntityType reference) {
            EntityPersister target =
                    entity.getFactory().getMappingMetamodel().getEntityDescriptor(reference.getAssociatedEntityName());
            return isPlain(target.getIdentifierType());
        }
        if (type instanceof ComponentType component && !(type instanceof UserComponentType)) {
            return Stream.of(component.getSubtypes()).allMatch(this::isPlain);
        }
        return type.isCollectionType() || ImmutableTypes.contains(type.getReturnedClass());
    }

    public static void install(EntityPersister entity, AttributeCheck check) {
        if (entity.canWriteToCache() && Coupling.ENTRY_BUILDER.isMemberOf(entity)) {
            Members.set(Coupling.ENTRY_BUILDER.member(), entity, new CacheEntryGuard(entity, check));
        }
    }

    /** Returns whether the entry has no state, and must not be stored. */
    public static boolean isPlaceholder(CacheEntry entry) {
        return entry.getVersion() == UNCACHEABLE;
    }

    @Override
    public CacheEntryStructure getCacheEntryStructure() {
        return standard.getCacheEntryStructure();
    }

    @Override
    public CacheEntry buildCacheEntry(
            Object instance, Object[] state, Object version, SharedSessionContractImplementor session) {
        try {
            CacheEntry entry = standard.buildCacheEntry(instance, state, version, session);
            return keepsData(instance, entry, session) ? entry : placeholder(session);
        } catch (JDBCException e) {
            throw e;
        } catch (RuntimeException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "Some rows of {} are read from the database, because Hibernate cannot put their state into a cache: {}. Attributes must be Serializable, and no LOB locators",
                        entity.getEntityName(),
                        e.toString());
            }
            return placeholder(session);
        }
    }

    /** Takes the values from the instance, because those that Hibernate passes are copies, which may have lost fields already. */
    private boolean keepsData(Object instance, CacheEntry entry, SharedSessionContractImplementor session) {
        Object[] state = entry.getDisassembledState();
        for (int i : checkedAttributes) {
            if (state != null
                    && state[i] != null
                    && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i])
                    && !check.keepsState(
                            entity.getPropertyTypes()[i], entity.getValue(instance, i), state[i], session)) {
                return false;
            }
        }
        return true;
    }

    CacheEntry placeholder(SharedSessionContractImplementor session) {
        return (CacheEntry) new StructuredCacheEntry(entity)
                .destructure(
                        Map.of(
                                StructuredCacheEntry.SUBCLASS_KEY,
                                entity.getEntityName(),
                                StructuredCacheEntry.VERSION_KEY,
                                UNCACHEABLE),
                        session.getFactory());
    }
}
