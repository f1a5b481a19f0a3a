package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CacheEntryStructure;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Builds an entity's entry from what the database has returned, instead of what the application's code has made of it. Thread-safe. */
public final class LoadedEntryBuilder implements AbstractEntityPersister.CacheEntryHelper {
    /** Knows what the database has returned for the entity that Hibernate is loading. */
    public interface StateSource {
        /** Returns the state as it was before the listeners, or null if that is unknown. */
        Object @Nullable [] originalOf(
                EntityPersister entity, Object[] state, SharedSessionContractImplementor session);

        /** Replaces the converted values in a disassembled state by their columns. Returns false if those are unknown, as they are for a write. */
        boolean store(
                EntityPersister entity,
                Object instance,
                @Nullable Object[] state,
                SharedSessionContractImplementor session);
    }

    private final EntityPersister entity;
    private final CacheEntryGuard guard;
    private final StateSource source;

    private LoadedEntryBuilder(EntityPersister entity, CacheEntryGuard guard, StateSource source) {
        this.entity = entity;
        this.guard = guard;
        this.source = source;
    }

    /** Must follow {@link CacheEntryGuard#install}. */
    public static void install(EntityPersister entity, StateSource source) {
        if (Coupling.ENTRY_BUILDER.isMemberOf(entity)
                && Coupling.ENTRY_BUILDER.get(entity) instanceof CacheEntryGuard guard) {
            Members.set(Coupling.ENTRY_BUILDER.member(), entity, new LoadedEntryBuilder(entity, guard, source));
        }
    }

    @Override
    public CacheEntryStructure getCacheEntryStructure() {
        return guard.getCacheEntryStructure();
    }

    @Override
    public CacheEntry buildCacheEntry(
            Object instance, Object[] state, Object version, SharedSessionContractImplementor session) {
        Object[] original = source.originalOf(entity, state, session);
        if (original == null) {
            return guard.placeholder(session);
        }
        CacheEntry entry = guard.buildCacheEntry(instance, original, version, session);
        return CacheEntryGuard.isPlaceholder(entry)
                        || source.store(entity, instance, entry.getDisassembledState(), session)
                ? entry
                : guard.placeholder(session);
    }
}
