package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.codec.ValueCopier;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.connection.SpringIsolation;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.compat.conversion.RowRecord;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.ResultContents;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.WriteBackGuard;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.verify.SessionHits.FromEntry;
import io.concordcache.hibernate.verify.SessionHits.FromResult;
import io.concordcache.hibernate.verify.SessionHits.Hit;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.AbstractCollectionEvent;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.PreCollectionRemoveEvent;
import org.hibernate.event.spi.PreCollectionRemoveEventListener;
import org.hibernate.event.spi.PreCollectionUpdateEvent;
import org.hibernate.event.spi.PreCollectionUpdateEventListener;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Notes which entities and collections a session has from the cache, and has them compared with their rows before it writes one (ADR 60). That precedes the flush's statements,
 * whose locks would remove the entries. Thread-safe.
 */
public final class WriteBackCheck
        implements WriteBackGuard,
                PreLoadEventListener,
                FlushEntityEventListener,
                PreCollectionUpdateEventListener,
                PreCollectionRemoveEventListener {
    private final RegionContext context;
    private final Quarantine quarantine;
    private final StoredMapping mapping;
    private final SpringIsolation spring;

    /** Whether read-only sessions get hits that cannot be checked. That ends when one of them tries to write such a hit. */
    private volatile boolean trustsReadOnly = true;

    /** Creates a check, which does not use the context yet. */
    public WriteBackCheck(RegionContext context, SpringIsolation spring) {
        this.context = context;
        this.spring = spring;
        quarantine = new Quarantine(context);
        mapping = new StoredMapping(context);
    }

    @Override
    public boolean allowsHit(SharedSessionContractImplementor session, Role role) {
        return !mapping.isOpaque(role) || onlyReads(session);
    }

    private boolean onlyReads(SharedSessionContractImplementor session) {
        return session.isDefaultReadOnly() && trustsReadOnly;
    }

    /** No event tells which collections come from a result, or which entities a stateless session takes from it. */
    @Override
    public boolean allowsResult(SharedSessionContractImplementor session, Object result) {
        SessionReads.Query query = TransactionSync.of(session).reads().query();
        if (query == null) {
            return true;
        }
        return !GeneratedSelect.contentsMatch(
                query.statement(),
                result,
                session,
                contents -> isUnchecked(contents, session) && !admit(contents, session));
    }

    /** Returns whether the session may have unchecked contents, and then notes their collections. */
    private boolean admit(ResultContents contents, SharedSessionContractImplementor session) {
        if (!onlyReads(session)) {
            return false;
        }
        for (CollectionPersister collection : contents.collections()) {
            if (mapping.collection(collection).isRewritten()) {
                SessionHits.of(session).addUntracked(collection.getRole());
            }
        }
        return true;
    }

    private boolean isUnchecked(ResultContents contents, SharedSessionContractImplementor session) {
        boolean hasEvents = session instanceof EventSource;
        for (EntityPersister entity : contents.entities()) {
            if (hasEvents ? mapping.isOpaque(entity) : entity.isMutable()) {
                return true;
            }
        }
        for (CollectionPersister collection : contents.collections()) {
            if (hasEvents && mapping.collection(collection).isRewritten()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void onHit(SharedSessionContractImplementor session, RegionKey key, Object value) {
        boolean mayBeWrittenBack = key.collection() instanceof CollectionPersister collection
                ? session instanceof EventSource
                        && !mapping.collection(collection).tables().isEmpty()
                : Objects.requireNonNull(key.entity()).isMutable();
        if (!mayBeWrittenBack) {
            return;
        }
        SessionHits hits = SessionHits.of(session);
        Object id = idOf(session, key);
        // An instance also asks for its lazy attributes.
        boolean isUsedAtOnce = key.entity() == null || suppliesLazyValue(session, id, value);
        if (isUsedAtOnce || !(hits.get(id) instanceof Hit earlier && earlier.isAssembled && hits.isInSession(id))) {
            Hit hit = new Hit(
                    id,
                    new FromEntry(key, value, TransactionSync.of(session).loadTimestamp()),
                    context.store().now());
            hit.isAssembled = isUsedAtOnce;
            hits.add(hit);
        }
    }

    private boolean suppliesLazyValue(SharedSessionContractImplementor session, Object key, Object value) {
        if (!(key instanceof EntityKey id)
                || !id.getPersister().getBytecodeEnhancementMetadata().isEnhancedForLazyLoading()
                || TransactionSync.of(session).reads().isLoading()
                || !SessionHits.of(session).isInSession(id)) {
            return false;
        }
        CacheEntry entry = StateComparison.entryOf(id.getPersister(), value);
        return mapping.entity(entry.getSubclass()).hasLazyValue(entry.getDisassembledState());
    }

    @Override
    public void onLoad(SharedSessionContractImplementor session, RegionKey key) {
        SessionHits hits = SessionHits.find(session);
        if (hits != null) {
            hits.remove(idOf(session, key));
        }
    }

    /** Must precede the application's listeners, which may change the state. */
    @Override
    public void onPreLoad(PreLoadEvent event) {
        EventSource session = event.getSession();
        EntityPersister entity = event.getPersister();
        SessionReads reads = TransactionSync.of(session).reads();
        LoadOrigin origin = TransactionSync.of(session).origin();
        SessionReads.Query query = reads.query();
        Long resultTime = query == null || origin.hasSentQuery() ? null : query.servedResultTime();
        SessionHits hits = resultTime == null ? SessionHits.find(session) : SessionHits.of(session);
        if (hits == null || entity == null || !entity.isMutable()) {
            return;
        }
        EntityKey id = session.generateEntityKey(event.getId(), entity);
        Hit hit = hits.get(id);
        if (hit != null && !hit.isAssembled && (resultTime == null || reads.load() != null)) {
            hit.isAssembled = true;
            if (reads.loadType() == LoadEventListener.GET) {
                hits.onSavedSelect();
            }
        } else if (resultTime != null && endsReadOnly(session)) {
            hits.addUntracked(entity.getEntityName());
            if (hit != null) {
                hits.remove(id);
            }
        } else if (resultTime != null && origin.trustsEntity(entity.getRootEntityName(), null)) {
            Hit copy = new Hit(
                    id,
                    new FromResult(entity, event.getId(), copy(entity, id, event.getState(), session), resultTime),
                    context.store().now());
            copy.isAssembled = true;
            hits.add(copy);
        } else if (hit != null) {
            hits.remove(id);
        }
    }

    /** Such a session is spared the copies. Any other read-only one may well make an instance writable, or remove it. */
    private boolean endsReadOnly(EventSource session) {
        return onlyReads(session) && spring.isReadOnly();
    }

    /** Also copies the values that the application could edit although they are mapped as immutable. Of a converted value it keeps the columns. */
    private @Nullable Object[] copy(
            EntityPersister entity, EntityKey id, @Nullable Object[] attributes, EventSource session) {
        RoleConversion conversion = context.values().conversions().of(entity);
        StoredEntity stored = mapping.entity(entity.getEntityName());
        Type[] types = entity.getPropertyTypes();
        boolean isConverted = conversion.converts(entity);
        @Nullable Object[] copies = attributes.clone();
        for (int i = 0; i < copies.length; i++) {
            Object value = copies[i];
            if (isConverted && stored.compares(i) && conversion.converts(entity, i)) {
                RowRecord.Columns columns =
                        TransactionSync.of(session).origin().rowRecord().columnsOf(id, session);
                copies[i] = conversion.storedAttribute(entity, i, value, columns, session);
                continue;
            }
            if (value == null
                    || !stored.compares(i)
                    || types[i].isAssociationType()
                    || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value)) {
                continue;
            }
            if (types[i].isMutable() || types[i].isComponentType()) {
                copies[i] = types[i].deepCopy(value, entity.getFactory());
            } else if (!(Values.isWellKnown(value) || ValueCopier.isImmutable(value))) {
                copies[i] = copyBySerialization(value);
            }
        }
        return copies;
    }

    private @Nullable Object copyBySerialization(Object value) {
        Marshaller marshaller = context.values().marshaller();
        try {
            return marshaller.unmarshal(marshaller.marshal(value));
        } catch (MarshalException _) { // the result held it in another form
            return LazyPropertyInitializer.UNFETCHED_PROPERTY;
        }
    }

    /** Must follow Hibernate's dirty check. */
    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        EntityEntry entry = event.getEntityEntry();
        boolean isWritten =
                event.hasDirtyProperties() || event.hasDirtyCollection() || entry.getStatus() == Status.DELETED;
        SessionHits hits = isWritten && entry.isExistsInDatabase() ? SessionHits.find(event.getSession()) : null;
        if (hits == null) {
            return;
        }
        Hit hit = hits.get(entry.getEntityKey());
        String name = entry.getPersister().getEntityName();
        if (hit != null && hit.isAssembled) {
            checkBeforeWrite(event.getSession(), hit);
        } else if (hits.hasUntracked(name)) {
            throw refuseReadOnlyHit(name, entry.getId());
        }
    }

    @Override
    public void onPreUpdateCollection(PreCollectionUpdateEvent event) {
        refuseIfUntracked(event);
    }

    @Override
    public void onPreRemoveCollection(PreCollectionRemoveEvent event) {
        refuseIfUntracked(event);
    }

    /** The event of a stateless session throws if it is asked for its session. */
    private void refuseIfUntracked(AbstractCollectionEvent event) {
        if (event.getCollection() instanceof AbstractPersistentCollection<?> collection
                && collection.getRole() instanceof String role
                && collection.getKey() instanceof Object key
                && collection.getSession() instanceof SharedSessionContractImplementor session
                && SessionHits.find(session) instanceof SessionHits hits
                && hits.hasUntracked(role)) {
            throw refuseReadOnlyHit(event.getAffectedOwnerEntityName(), key);
        }
    }

    private StaleHitException refuseReadOnlyHit(String entityName, Object id) {
        trustsReadOnly = false;
        return StaleHitException.ofReadOnlyHit(entityName, id);
    }

    private boolean isOpaque(Hit hit) {
        return hit.source instanceof FromEntry ? mapping.isOpaque(hit.role()) : mapping.isOpaque(hit.entity());
    }

    private void checkBeforeWrite(SharedSessionContractImplementor session, Hit hit) {
        if (isOpaque(hit)) {
            throw refuseReadOnlyHit(hit.entity().getEntityName(), hit.id());
        }
        check(session, hit);
        if (hit.difference instanceof String difference) {
            throw StaleHitException.ofDifference(hit.entity().getEntityName(), hit.id(), difference);
        }
    }

    @Override
    public void beforeLock(SharedSessionContractImplementor session, RegionKey key) {
        SessionHits hits = SessionHits.find(session);
        Hit hit = hits == null ? null : hits.get(idOf(session, key));
        if (hit == null) {
            return;
        }
        boolean precedesWrite = !(session instanceof EventSource)
                || (key.collection() != null
                        && session.getPersistenceContextInternal().isFlushing());
        if (precedesWrite) {
            checkBeforeWrite(session, hit);
        } else if (hit.isAssembled && Callers.isLockUpgrade()) {
            check(session, hit); // afterwards, the lock would pass for the transaction's own change
        }
    }

    @Override
    public void distrustEarlierHits() {
        quarantine.onDatabaseChange();
    }

    @Override
    public void distrustEarlierHitsOfOthers(List<? extends RegionHandle> regions) {
        regions.forEach(region -> quarantine.post(region, KeyCodec.ANY_NOTICE));
    }

    /**
     * Makes the earlier hits of evicted tables stale on all nodes if they differ from their rows. Waits for the store.
     *
     * @param tables their names in SQL; null for all
     */
    public void afterEviction(@Nullable Set<String> tables) {
        quarantine.postEviction(tables);
    }

    private void check(SharedSessionContractImplementor session, Hit hit) {
        if (hit.difference != null || isOpaque(hit)) {
            return;
        }
        SessionHits hits = SessionHits.of(session);
        HitCheck check = new HitCheck(context, quarantine, mapping, session);
        if (check.canCheck(hit)) {
            check.run(hits.nextCheck(
                    hit, other -> mayBeWritten(session, other) && !isOpaque(other) && check.canCheck(other)));
        } else {
            hits.remove(hit.key);
        }
    }

    private static boolean mayBeWritten(SharedSessionContractImplementor session, Hit hit) {
        if (!(session instanceof EventSource)) {
            return true;
        }
        if (!(hit.key instanceof EntityKey id)) {
            return SessionHits.of(session).isInSession(hit.key);
        }
        PersistenceContext managed = session.getPersistenceContextInternal();
        Object instance = hit.isAssembled ? managed.getEntity(id) : null;
        EntityEntry entry = instance == null ? null : managed.getEntry(instance);
        return entry != null && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.DELETED);
    }

    private static Object idOf(SharedSessionContractImplementor session, RegionKey key) {
        return key.collection() instanceof CollectionPersister collection
                ? new CollectionKey(collection, key.id())
                : session.generateEntityKey(key.id(), Objects.requireNonNull(key.entity()));
    }
}
