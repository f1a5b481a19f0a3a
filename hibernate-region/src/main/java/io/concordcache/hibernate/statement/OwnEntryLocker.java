package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.access.EntityAccess;
import io.concordcache.hibernate.access.RoleInvalidator;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;

/** Completes Hibernate's own locks on the entity, natural id or collection that it writes. Thread-safe. */
final class OwnEntryLocker {
    private final RegionContext context;

    OwnEntryLocker(RegionContext context) {
        this.context = context;
    }

    /** Returns true if the mutation changes only the entry that it writes, and Hibernate or this method locks that. */
    boolean lockIfOwnEntry(WriteContext write, Dependency dependency) {
        SharedSessionContractImplementor session = write.session();
        Mutation mutation = write.mutation();
        Role role = dependency.role();
        if (!dependency.isPerEntry() || !role.name().equals(write.writer().name())) {
            return false;
        }
        // In a stateful session's transaction, WatchedInsertListener locks the exact keys before the commit.
        if (mayReuseKey(dependency, mutation.type())) {
            return session instanceof EventSource && session.isTransactionInProgress();
        }
        if (role.kind() != Role.Kind.ENTITY) {
            return session instanceof EventSource
                    && (role.kind() == Role.Kind.COLLECTION || lockOverwrittenNaturalId(write, role));
        }
        EntityPersister entity = (EntityPersister) mutation.target();
        Object instance = mutation.instance();
        if (instance == null || !entity.isInstance(instance)) {
            // A forced version increment has no instance, and Hibernate 6.6 does not report it.
            return session instanceof EventSource && mutation.type() != MutationType.UPDATE;
        }
        Supplier<RegionKey> key = () -> context.keys()
                .ofEntity(
                        entity.getIdentifier(instance, session),
                        entity,
                        session.getFactory(),
                        session.getTenantIdentifier());
        if (!(session instanceof EventSource) && mutation.type() != MutationType.INSERT) {
            DomainAccess.of(session.getFactory(), role).lock(session, key.get());
        }
        if (mutation.type() == MutationType.INSERT
                && write.locks().isDeferred()
                && isCachedUnderKnownId(session, entity, instance)) {
            DomainAccess.of(session.getFactory(), role).lockNew(session, key.get());
        }
        if (entity.isVersioned() && mutation.type() != MutationType.INSERT) {
            recordVersion(write, entity, instance, key.get());
        }
        if (mutation.type() == MutationType.UPDATE
                && (context.mapping().entity(entity.getEntityName()).layout().isSoftDeletable()
                        || updatesOnlyVersion(session, entity, instance))) {
            discardFillOnConflict(write, instance, key.get());
        }
        return true;
    }

    /** Hibernate locks such a new row after the statement, which is too late for an early lock. */
    private static boolean isCachedUnderKnownId(
            SharedSessionContractImplementor session, EntityPersister entity, Object instance) {
        return entity.canWriteToCache()
                && !entity.isCacheInvalidationRequired()
                && session.getCacheMode().isPutEnabled()
                && !entity.isIdentifierAssignedByInsert()
                && entity.getIdentifier(instance, session) != null;
    }

    /** Hibernate reports the new version only with state to cache. A stateful session assigns it after the statement. */
    private static void recordVersion(WriteContext write, EntityPersister entity, Object instance, RegionKey key) {
        MutationType type = write.mutation().type();
        EntityAccess access = (EntityAccess) DomainAccess.of(write.session().getFactory(), write.writer());
        Runnable recording = () -> access.recordVersion(write.session(), key, entity.getVersion(instance), type);
        if (type == MutationType.UPDATE && write.locks().isDeferred()) {
            write.locks().rows().postpone(recording);
        } else {
            recording.run();
        }
    }

    /** Returns whether nothing else is dirty, as after a change of a collection. */
    private static boolean updatesOnlyVersion(
            SharedSessionContractImplementor session, EntityPersister entity, Object instance) {
        EntityEntry entry = entity.isVersioned() && session instanceof EventSource
                ? session.getPersistenceContextInternal().getEntry(instance)
                : null;
        if (entry == null || entry.getStatus() == Status.DELETED) {
            return false;
        }
        Object[] loaded = entry.getLoadedState();
        int[] dirty = loaded == null ? null : entity.findDirty(entity.getValues(instance), loaded, instance, session);
        String version = entity.getVersionMapping().getPartName();
        return dirty == null || IntStream.of(dirty).allMatch(each -> entity.getPropertyNames()[each].equals(version));
    }

    /** The update also succeeds if another transaction has soft-deleted the row, or has changed a column that it skips. */
    private static void discardFillOnConflict(WriteContext write, Object instance, RegionKey key) {
        RoleInvalidator entries = write.invalidator(write.writer());
        RowSnapshot snapshot =
                RowSnapshot.of(write.session().getPersistenceContextInternal().getEntry(instance));
        Runnable discard = () -> write.locks().discardFills(entries.handle());
        if (snapshot == null) {
            discard.run();
        } else {
            write.locks()
                    .lockOnConflict(
                            List.of(entries.checkOf(write.session(), key.parts(), snapshot.since())),
                            entries.handle(),
                            Long.MAX_VALUE,
                            discard);
        }
    }

    /** Hibernate locks the natural id that it has loaded, but another transaction may have changed that. Returns false if the row must be selected. */
    private boolean lockOverwrittenNaturalId(WriteContext write, Role role) {
        Mutation mutation = write.mutation();
        EntityPersister entity = (EntityPersister) mutation.target();
        Object instance = mutation.instance();
        EntityEntry entry = instance == null
                ? null
                : write.session().getPersistenceContextInternal().getEntry(instance);
        if (entry != null && mutation.type() == MutationType.UPDATE) {
            lockIfSetByDatabase(write, role, entry);
        }
        if (mutation.type() != MutationType.INSERT
                && TransactionSync.of(write.session()).origin().has(LoadOrigin.Deviation.NATURAL_ID, role.name())) {
            return false;
        }
        if (entry == null
                || mutation.type() == MutationType.INSERT
                || !entity.getNaturalIdMapping().isMutable()
                || write.locks().rows().isNewRow(role.name(), entry.getId())) {
            return true;
        }
        RowSnapshot snapshot = RowSnapshot.of(entry);
        if (snapshot == null) {
            return false;
        }
        RoleInvalidator entries = write.invalidator(role);
        Object loaded = entity.getNaturalIdMapping().extractNaturalIdFromEntityState(snapshot.state());
        long since = snapshot.since();
        ConflictCheck check = loaded == null
                ? new ConflictCheck(entries.handle(), null, since)
                : entries.checkOf(
                        write.session(),
                        context.keys()
                                .ofNaturalId(loaded, entity, write.session())
                                .parts(),
                        since);
        write.locks()
                .lockOnConflict(
                        List.of(check),
                        entries.handle(),
                        since,
                        () -> write.locks().lockPart(entries.handle(), RoleLock.storedSince(since)));
        return true;
    }

    /** A trigger may change a natural id that Hibernate takes for unchanged. */
    private void lockIfSetByDatabase(WriteContext write, Role role, EntityEntry entry) {
        Object[] state = entry.getLoadedState();
        if (state != null && context.database().roles().mayChangeKey(role)) {
            EntityPersister entity = entry.getPersister();
            Object loaded = entity.getNaturalIdMapping().extractNaturalIdFromEntityState(state);
            if (loaded != null && entity.getNaturalIdMapping().isMutable()) {
                write.invalidator(role)
                        .lockId(
                                write.session(),
                                context.keys()
                                        .ofNaturalId(loaded, entity, write.session())
                                        .parts());
            }
        }
    }

    /** Returns whether an insert may take the key of a row that plain SQL has deleted, and that is still cached. */
    boolean mayReuseKey(Dependency dependency, MutationType type) {
        return type == MutationType.INSERT
                && dependency.use() == Dependency.Use.PRIMARY_ROW
                && context.freshness().watches(dependency.role());
    }
}
