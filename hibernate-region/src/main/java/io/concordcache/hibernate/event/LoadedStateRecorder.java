package io.concordcache.hibernate.event;

import io.concordcache.hibernate.compat.LoadedEntryBuilder;
import io.concordcache.hibernate.compat.conversion.Conversions;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.compat.conversion.RowRecord;
import io.concordcache.hibernate.compat.event.ListenerObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PreInsertEvent;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Gives an entity's entry the state that the database returned, before the application's converters, listeners and interceptor. Notes where the session's
 * state differs from it. Thread-safe.
 */
public final class LoadedStateRecorder implements ListenerObserver.LoadObserver, LoadedEntryBuilder.StateSource {
    private final Conversions conversions;
    private final @Nullable PreLoadEventListener first;

    private LoadedStateRecorder(Conversions conversions, @Nullable PreLoadEventListener first) {
        this.conversions = conversions;
        this.first = first;
    }

    /**
     * Surrounds the listeners of a session factory whose cache has started.
     *
     * @param first must see each loaded state before the application does
     */
    public static void install(
            SessionFactoryImplementor factory, Conversions conversions, @Nullable PreLoadEventListener first) {
        LoadedStateRecorder recorder = new LoadedStateRecorder(conversions, first);
        ListenerObserver.install(
                factory, recorder, LoadedStateRecorder::onVeto, new SkippedColumnListener()::onPreUpdate);
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> LoadedEntryBuilder.install(entity, recorder));
    }

    /** Hibernate goes on as if it had inserted the row. */
    private static void onVeto(PreInsertEvent event) {
        if (SessionInternals.sessionOf(event) instanceof EventSource session) {
            TransactionSync.of(session)
                    .origin()
                    .mark(LoadOrigin.Deviation.VETO, event.getPersister().getRootEntityName());
        }
    }

    @Override
    public Runnable beforeListeners(PreLoadEvent event, boolean mayChange) {
        if (first != null) {
            first.onPreLoad(event);
        }
        EntityPersister entity = event.getPersister();
        if (entity == null) {
            return () -> {};
        }
        if (entity.hasNaturalIdCache()) {
            checkNaturalId(event, entity);
        }
        return mayChange ? watch(event, entity) : () -> {};
    }

    /** Checks a row. A hit has been checked as it was converted, and differs in that it already has an entry. */
    private void checkNaturalId(PreLoadEvent event, EntityPersister entity) {
        SharedSessionContractImplementor session = event.getSession();
        RoleConversion conversion = conversions.of(entity);
        if (!conversion.convertsNaturalId(entity) || isHit(event)) {
            return;
        }
        TransactionSync transaction = TransactionSync.of(session);
        RowRecord.Columns columns =
                transaction.origin().rowRecord().columnsOf(session.generateEntityKey(event.getId(), entity), session);
        if (!conversion.keepsNaturalId(entity, columns, session)) {
            transaction.origin().mark(LoadOrigin.Deviation.NATURAL_ID, entity.getRootEntityName());
        }
    }

    private static boolean isHit(PreLoadEvent event) {
        EntityEntry entry = event.getSession().getPersistenceContextInternal().getEntry(event.getEntity());
        return entry != null && entry.getStatus() == Status.LOADING;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private Runnable watch(PreLoadEvent event, EntityPersister entity) {
        LoadOrigin origin = TransactionSync.of(event.getSession()).origin();
        Object[] state = event.getState();
        Object[] before = state.clone();
        Object[] copies = copy(state, entity);
        if (copies != null && entity.canWriteToCache() && !isHit(event)) {
            origin.rowRecord().keepOriginal(state, copies);
        }
        Type[] types = entity.getPropertyTypes();
        IntPredicate isChanged = i -> copies == null
                || (state[i] != before[i] && (types[i].isAssociationType() || !Objects.equals(state[i], before[i])))
                || (copies[i] != before[i] && !isEqual(types[i], state[i], copies[i]));
        return () -> {
            if (IntStream.range(0, state.length).anyMatch(isChanged)) {
                origin.mark(LoadOrigin.Deviation.STATE, entity.getRootEntityName());
                if (RoleConversion.naturalIdOf(entity).anyMatch(isChanged)) {
                    origin.mark(LoadOrigin.Deviation.NATURAL_ID, entity.getRootEntityName());
                }
            }
        };
    }

    private static boolean isEqual(Type type, @Nullable Object one, @Nullable Object other) {
        return type.getReturnedClass().isInstance(one)
                && type.getReturnedClass().isInstance(other)
                && type.isEqual(one, other);
    }

    /** Listeners may also edit a value in place. Returns null if one cannot be copied. */
    private Object @Nullable [] copy(Object[] state, EntityPersister entity) {
        Type[] types = entity.getPropertyTypes();
        RoleConversion conversion = conversions.of(entity);
        Object[] copies = state.clone();
        try {
            for (int i = 0; i < copies.length; i++) {
                boolean needsCopy =
                        types[i].isComponentType() || (types[i].isMutable() && !conversion.converts(entity, i));
                if (needsCopy && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i])) {
                    copies[i] = types[i].deepCopy(state[i], entity.getFactory());
                }
            }
            return copies;
        } catch (RuntimeException _) { // of the application's types
            return null;
        }
    }

    /** Without a copy, the state is that of a write, or of an entity that the session has loaded earlier. */
    @Override
    public Object @Nullable [] originalOf(
            EntityPersister entity, Object[] state, SharedSessionContractImplementor session) {
        LoadOrigin origin = TransactionSync.of(session).origin();
        if (!origin.has(LoadOrigin.Deviation.STATE, entity.getRootEntityName())) {
            return ListenerObserver.interceptsUnseen(session) ? null : state;
        }
        return origin.rowRecord().takeOriginal(state);
    }

    @Override
    public boolean store(
            EntityPersister entity,
            Object instance,
            @Nullable Object[] state,
            SharedSessionContractImplementor session) {
        RoleConversion conversion = conversions.of(entity);
        if (!conversion.converts(entity)) {
            return true;
        }
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(instance);
        if (entry == null) {
            return false;
        }
        RowRecord row = TransactionSync.of(session).origin().rowRecord();
        EntityKey key = entry.getEntityKey();
        boolean isStored = conversion.store(entity, state, row.columnsOf(key, session));
        row.forget(key, session);
        return isStored;
    }
}
