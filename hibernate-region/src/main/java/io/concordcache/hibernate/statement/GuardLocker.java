package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.jdbc.ObservedConnections;
import io.concordcache.hibernate.compat.statement.BoundValues;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.guard.RowChange;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.GuardRegion;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Locks the guards that the write of one entity can affect, in place of its table's query spaces (ADR 66). Used once, on the session's thread. */
public final class GuardLocker {
    /** For each table and transaction. A batch job then locks the query space. */
    private static final int MAX_ROWS = 100;

    private final SharedSessionContractImplementor session;
    private final TimestampsRegionImpl timestamps;
    private final GuardRegion region;
    private final GuardLayout layout;
    private final RoleHandle role;
    private final SessionLocks locks;

    private GuardLocker(SharedSessionContractImplementor session, TimestampsRegionImpl timestamps, GuardLayout layout) {
        this.session = session;
        this.timestamps = timestamps;
        this.layout = layout;
        region = timestamps.guards();
        role = region.roleOf(layout.table().name());
        locks = TransactionSync.of(session).locks();
    }

    /** Returns null if the session's writes of the table lock its query spaces. */
    private static @Nullable GuardLocker of(SharedSessionContractImplementor session, String sqlName) {
        return session.getFactory().getCache().getTimestampsCache().getRegion()
                                instanceof TimestampsRegionImpl timestamps
                        && TransactionSync.of(session).locks().isDeferred()
                        && timestamps.guards().layoutOf(SqlNames.normalize(sqlName)) instanceof GuardLayout layout
                        && timestamps.guards().allowsWritesTo(layout)
                ? new GuardLocker(session, timestamps, layout)
                : null;
    }

    /** Returns false if the table's query spaces must be locked instead. Only the observer tells other layouts of a commit. */
    static boolean tryLock(SharedSessionContractImplementor session, Mutation mutation, String sqlName) {
        return mutation.target() instanceof EntityPersister
                && of(session, sqlName) instanceof GuardLocker locker
                && ObservedConnections.isObserved(ConnectionObserver.connectionOf(session))
                && locker.locks.rows().countSelect(locker.role) <= MAX_ROWS
                && locker.lock(mutation, mutation.statements().values(sqlName));
    }

    /**
     * Passes the guards that the flush of an entity will probably lock.
     *
     * @param state what it will be written with
     */
    public static void predict(
            SharedSessionContractImplementor session,
            EntityEntry entry,
            Object instance,
            Object[] state,
            BiConsumer<RoleHandle, Bytes> keys) {
        EntityPersister entity = entry.getPersister();
        String sqlName = entity.getIdentifierTableDetails().getTableName();
        if (of(session, sqlName) instanceof GuardLocker locker) {
            MutationType type = !entry.isExistsInDatabase()
                    ? MutationType.INSERT
                    : entry.getStatus() == Status.DELETED ? MutationType.DELETE : MutationType.UPDATE;
            Mutation planned = new Mutation(entity, type, List.of(sqlName), instance, new Planned(state));
            if (locker.translate(planned, null) instanceof RowWrite write) {
                locker.changeOf(write).guardsIn(locker.layout).forEach(guard -> keys.accept(locker.role, guard.key()));
            }
        }
    }

    /** The statements of an entity whose flush has not begun. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Planned(Object[] state) implements Mutation.Statements {
        @Override
        public @Nullable BoundValues values(String table) {
            return null;
        }
    }

    private @Nullable RowWrite translate(Mutation mutation, @Nullable BoundValues bound) {
        List<RowWrite> writes =
                new MutationTranslator(region.context(), session, mutation, layout.table(), bound).translate();
        return writes.size() == 1 ? writes.getFirst() : null;
    }

    private boolean lock(Mutation mutation, @Nullable BoundValues bound) {
        RowWrite write = translate(mutation, bound);
        if (write == null) {
            return false;
        }
        EntityRow entity = Objects.requireNonNull(write.entity());
        RowChange change = changeOf(write);
        locks.recordWrite();
        if (write.type() == MutationType.INSERT && !change.after().columns().contains(layout.id())) {
            // The database chooses the identifier. The table's guard tells meanwhile that the transaction has written
            // it.
            lock(Set.of(layout.ofTable(Guard.ANY)));
            locks.rows().postpone(() -> lock(insertOf(write, chosenId(entity)).guardsIn(layout)));
            return true;
        }
        lock(change.guardsIn(layout));
        if (change.type() != MutationType.INSERT && snapshotOf(entity) instanceof RowSnapshot snapshot) {
            lockOnConflict(change, snapshot.since(), proofOf(write, entity, snapshot));
        }
        return true;
    }

    /** Hibernate 8 may plan several inserts before it runs the first, and a primitive identifier is zero until its own has run. */
    private static RowValues chosenId(EntityRow entity) {
        RowValues id = entity.id();
        return id.filter(column -> !(id.values().get(column) instanceof Number number && number.longValue() == 0));
    }

    private void lock(Set<Guard> guards) {
        locks.lockAliases(role, guards.stream().map(Guard::key).toList());
    }

    private RowChange changeOf(RowWrite write) {
        EntityRow entity = Objects.requireNonNull(write.entity());
        if (write.type() == MutationType.INSERT) {
            return insertOf(write, entity.assignedId());
        }
        RowValues id = write.rows().example().filter(layout.id()::equals);
        if (entity.isNew()) { // no other transaction has seen the row, and its insert has locked its first scopes
            return insertOf(write, id);
        }
        Set<String> written = write.change().columns();
        Set<String> wanted = new HashSet<>(layout.keys().keySet());
        wanted.addAll(Objects.requireNonNullElse(written, Set.of()));
        RowValues before =
                snapshotOf(entity) == null ? id : entity.loaded(wanted).with(id);
        if (written != null) {
            written = new HashSet<>(written);
            written.remove(layout.id());
        }
        return new RowChange(write.type(), before, write.assigned(), written, raisesVersion(write, entity));
    }

    /** A key column that the write neither assigns nor leaves to the database is null, or has been locked before. */
    private RowChange insertOf(RowWrite write, RowValues id) {
        Map<String, @Nullable Object> after = new HashMap<>(write.assigned().values());
        after.remove(layout.id(), null);
        for (String column : layout.keys().keySet()) {
            if (!write.opaque().contains(column) && !column.equals(layout.id())) {
                after.putIfAbsent(column, null);
            }
        }
        return new RowChange(MutationType.INSERT, RowValues.EMPTY, new RowValues(after).with(id), null, false);
    }

    /**
     * Returns null unless the session knows a state that the row has had. Without a version or a further key, that state only tells which columns are
     * unchanged, which is not worth the early lock that its checks prevent.
     */
    private @Nullable RowSnapshot snapshotOf(EntityRow entity) {
        if (layout.version() == null
                && layout.keys().size() == 1
                && region.context().store().store().isClustered()) {
            return null;
        }
        return entity.snapshot() instanceof RowSnapshot snapshot && locks.rows().isAfterRollbacks(snapshot.since())
                ? snapshot
                : null;
    }

    private boolean raisesVersion(RowWrite write, EntityRow entity) {
        return layout.version() instanceof String column
                && write.assigned().values().get(column) instanceof Number next
                && entity.expectedVersion() instanceof Number expected
                && next.longValue() > expected.longValue();
    }

    /**
     * Returns a test of whether the row that a write finds is still that of its entity's snapshot, or null if nothing can tell. It must follow the statement.
     *
     * <p>A commit with checks cannot use an early lock. So if a version shows the ordinary writes, the near cache rules out the others.
     */
    static @Nullable BooleanSupplier proofOfSnapshot(SharedSessionContractImplementor session, RowWrite write) {
        return write.entity() instanceof EntityRow entity
                        && of(session, write.change().table()) instanceof GuardLocker locker
                        && locker.snapshotOf(entity) instanceof RowSnapshot snapshot
                ? locker.proofOf(write, entity, snapshot)
                : null;
    }

    private @Nullable BooleanSupplier proofOf(RowWrite write, EntityRow entity, RowSnapshot snapshot) {
        if (snapshot.mayBeUncommitted()
                || !region.context().store().store().isClustered()
                || !isVersionChecked(write, entity)) {
            return null;
        }
        return () -> {
            boolean isSpaceUnchanged = timestamps.isLocallyUnchangedSince(space(), snapshot.since());
            return region.holdsLocallySince(layout.ofTable(Guard.UNVERSIONED), snapshot.since()) && isSpaceUnchanged;
        };
    }

    /** Returns whether the statement fails unless the row has the version of its snapshot. */
    private boolean isVersionChecked(RowWrite write, EntityRow entity) {
        return (write.type() == MutationType.DELETE || raisesVersion(write, entity))
                && layout.version() instanceof String column
                && entity.expectedVersion() instanceof Number expected
                && expected.equals(entity.loaded(Set.of(column)).values().get(column));
    }

    private Bytes space() {
        return KeyCodec.ofQuerySpace(Objects.requireNonNull(layout.table().sqlName()));
    }

    /** Locks the wildcards if the row may have changed since its snapshot. No writer checks those, so one conflict does not cause the next. */
    private void lockOnConflict(RowChange change, long since, @Nullable BooleanSupplier proof) {
        List<ConflictCheck> checks = new ArrayList<>();
        layout.ofRow(change.before().values().get(layout.id()))
                .forEach(guard -> checks.add(new ConflictCheck(role, guard.key(), since)));
        Bytes space = space();
        checks.add(new ConflictCheck(RoleHandle.ofRegion(timestamps), space, since));
        // A wildcard outdates guards of any age.
        locks.lockOnConflictUnless(proof == null ? () -> false : proof, checks, role, 0, () -> {
            region.context().store().standing().fetchMarker(space); // a standing lock fails each check
            lock(change.ofUnknownRow(layout).guardsIn(layout));
        });
    }
}
