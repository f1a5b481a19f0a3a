package io.concordcache.hibernate.compat;

import io.concordcache.raft.log.Log;
import java.sql.Blob;
import java.sql.Clob;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CacheEntryStructure;
import org.hibernate.cache.spi.entry.StructuredCacheEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.slf4j.Logger;

/** Keeps a load or a flush from failing because Hibernate cannot disassemble an entity's state for the cache. Thread-safe. */
public final class CacheEntryGuard implements AbstractEntityPersister.CacheEntryHelper {
    private static final Logger LOG = Log.of(CacheEntryGuard.class);

    /** The version of an entry that stands in for such state. */
    private static final Object UNCACHEABLE = new Object();

    private final EntityPersister entity;
    private final AbstractEntityPersister.CacheEntryHelper standard;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private CacheEntryGuard(EntityPersister entity) {
        this.entity = entity;
        standard = (AbstractEntityPersister.CacheEntryHelper) Coupling.ENTRY_BUILDER.get(entity);
        // Startup has named the LOBs.
        hasWarned.set(Stream.of(entity.getPropertyTypes())
                .anyMatch(type -> type instanceof BasicType
                        && (Blob.class.isAssignableFrom(type.getReturnedClass())
                                || Clob.class.isAssignableFrom(type.getReturnedClass()))));
    }

    public static void install(EntityPersister entity) {
        if (entity.canWriteToCache() && Coupling.ENTRY_BUILDER.isMemberOf(entity)) {
            Members.set(Coupling.ENTRY_BUILDER.member(), entity, new CacheEntryGuard(entity));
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
            return standard.buildCacheEntry(instance, state, version, session);
        } catch (JDBCException e) {
            throw e;
        } catch (RuntimeException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "Some rows of {} are read from the database, because Hibernate cannot put their state into a cache: {}. Attributes must be Serializable, and no LOB locators",
                        entity.getEntityName(),
                        e.toString());
            }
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
}
