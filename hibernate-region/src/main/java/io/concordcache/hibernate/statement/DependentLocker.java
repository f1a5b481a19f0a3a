package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.access.RoleInvalidator;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowSelector;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.KeySource;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.transaction.CollectionOwners;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks the entries of one role that a write of some rows changes. Used once, on the session's thread.
 *
 * <p>The keys come from rows as they were at some time since a timestamp. Whoever has changed those rows since then has invalidated their
 * readers, so any other entry that the write affects was stored after that timestamp. Those entries are locked too, unless the store
 * confirms at the commit that there was no such change (ADR 48).
 */
final class DependentLocker {
    /** Rows, as they were at some time since a timestamp. */
    private record View(List<RowValues> rows, long since) {}

    private final WriteContext context;
    private final RowWrite write;
    private final Dependency dependency;
    private final RoleInvalidator entries;
    private final RoleHandle role;
    private final SessionLocks locks;
    private final RowSet.Selector selector;

    DependentLocker(WriteContext context, RowWrite write, Dependency dependency) {
        this.context = context;
        this.write = write;
        this.dependency = dependency;
        entries = context.invalidator(dependency.role());
        role = entries.handle();
        locks = context.locks();
        selector = context.selectorFor(role);
    }

    void lock() {
        if (dependency.use() == Dependency.Use.VIEW) {
            locks.lockAll(role, ClearCause.SUBQUERY);
        } else {
            orClear(write.type() == MutationType.INSERT ? this::lockInsert : this::lockChange);
        }
    }

    private void orClear(Runnable locking) {
        try {
            if (!locks.isCleared(role)) {
                locking.run();
            }
        } catch (UnknownKeysException e) {
            locks.lockAll(role, e.reason());
        }
    }

    private KeySource keys() {
        KeySource keys = dependency.keys();
        if (keys == null) {
            throw new UnknownKeysException(
                    dependency.use() == Dependency.Use.SUBQUERY ? ClearCause.SUBQUERY : ClearCause.UNKNOWN_KEY);
        }
        if (!write.rows().table().storesAsBound(keys.columns())) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        // The session sees all of its own table, but perhaps not the tenants' rows that refer to it.
        if (context.crossesTenants(dependency.role())
                && (keys.referrers() != null || !write.rows().table().roles().contains(context.writer()))) {
            throw new UnknownKeysException(ClearCause.SHARED_BY_TENANTS);
        }
        return keys;
    }

    private void lockInsert() {
        List<String> columns = keys().columns();
        EntityRow entity = write.entity();
        if (isLinkWrite() && write.opaque().isEmpty()) {
            lockLinkUnlessRestored(write.assigned(), 1);
        } else if (Collections.disjoint(columns, write.opaque())
                && write.rows().table().columns().containsAll(columns)) {
            lockReadersOf(Set.of(write.assigned().get(columns)));
        } else if (entity != null
                && entity.idColumns().equals(columns)
                && locks.isDeferred()
                && context.mutation().statements().executeEarlier()) {
            locks.rows()
                    .postpone(() -> orClear(
                            () -> lockReadersOf(Set.of(RowSet.require(entity.id(), columns))))); // an identity column
        } else {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
    }

    private void lockChange() {
        Set<String> updated = context.firesTrigger(write, dependency) ? null : write.updatedAmong(dependency.columns());
        if ((updated != null && updated.isEmpty()) || lockIfNewRow()) {
            return;
        }
        // An update without @DynamicUpdate also assigns the columns that the application has not changed.
        Set<String> comparable =
                updated != null && write.assigned().has(updated) && write.rows().isById() ? updated : Set.of();
        View remembered = comparable.isEmpty() ? null : remembered(comparable);
        RowValues certain = certainKey();
        if (remembered != null && isUnchanged(remembered.rows, comparable)) {
            lockIfOverwritten(certain, remembered.since, proofOfKeeping(comparable));
        } else if (certain != null) {
            lockBeforeAndAfter(List.of(certain));
        } else {
            lockByView(remembered == null ? comparable : Set.of());
        }
    }

    /** The insert has locked the row's first readers, and no other transaction can have changed it. */
    private boolean lockIfNewRow() {
        EntityRow entity = write.entity();
        if (entity == null || dependency.isPerEntry() || !entity.isNew()) {
            return false;
        }
        locks.rows().recordChange(role);
        if (dependency.use() == Dependency.Use.TARGETS) {
            return true;
        }
        List<String> columns = keys().columns();
        if (write.assigned().has(columns)) {
            lockReadersOf(Set.of(write.assigned().get(columns)));
            return true;
        }
        return Collections.disjoint(columns, write.assigned().columns())
                && Collections.disjoint(columns, write.opaque());
    }

    /** Returns the row's key columns if the statement fails or does nothing unless it has these values; otherwise null. */
    private @Nullable RowValues certainKey() {
        KeySource keys = dependency.keys();
        if (keys == null || keys.referrers() != null) {
            return null;
        }
        RowValues row = write.rows().example();
        return row.has(keys.columns()) ? row : null;
    }

    /** Returns a test of whether the update has found the values that it assigns to these columns, or null if only the store can tell. */
    private @Nullable BooleanSupplier proofOfKeeping(Set<String> columns) {
        return GuardLocker.proofOfSnapshot(context.session(), write) instanceof BooleanSupplier proof
                        && write.entity() instanceof EntityRow entity
                        && isUnchanged(List.of(entity.loaded(columns)), columns)
                ? proof
                : null;
    }

    /** The update changes nothing that the role reads, unless it undoes another transaction's change. */
    private void lockIfOverwritten(@Nullable RowValues certainKey, long since, @Nullable BooleanSupplier isRuledOut) {
        if (certainKey == null || context.crossesTenants(dependency.role())) {
            lockNewerOnConflict(since, marker(), isRuledOut);
            return;
        }
        List<@Nullable Object> key = certainKey.get(keys().columns());
        if (hasEntry(key)) {
            onConflict(
                    List.of(entries.checkOf(context.session(), context.toId(dependency.role(), key), since)),
                    since,
                    isRuledOut,
                    () -> lockBeforeAndAfter(List.of(certainKey)));
        }
    }

    /** @param comparable the columns whose values may show that nothing changes */
    private void lockByView(Set<String> comparable) {
        RowSet rows = write.rows();
        Set<String> wanted = new HashSet<>(comparable);
        if (comparable.isEmpty() || dependency.keys() != null) {
            wanted.addAll(keys().columns());
        }
        boolean mayBeRestored = isLinkWrite() && write.type() == MutationType.DELETE;
        if (mayBeRestored) {
            wanted.addAll(rows.table().columns());
        }
        List<ConflictCheck> pathChecks = new PathChecks(context).of(rows, wanted, dependency);
        View view = Objects.requireNonNullElseGet(
                remembered(wanted), () -> new View(rows.read(wanted, selector), context.began()));
        if (mayBeRestored) {
            lockDeletedLinks(view);
        } else if (comparable.isEmpty() || !isUnchanged(view.rows, comparable)) {
            lockBeforeAndAfter(view.rows);
        }
        // A concurrent insert locks no marker, and not always its own entry.
        boolean mayMissInserts = view.rows.isEmpty() || !rows.isById() || rows.selectedParent() != null;
        if (mayMissInserts && dependency.isPerEntry() && dependency.role().kind() != Role.Kind.COLLECTION) {
            locks.lockPart(role, RoleLock.storedSince(view.since));
        } else {
            lockNewerOnConflict(view.since, mayMissInserts ? role.marker() : marker(), null);
        }
        if (!pathChecks.isEmpty()) {
            onConflict(pathChecks, 0, null, () -> locks.lockAll(role, ClearCause.CASCADE));
        }
    }

    private boolean isUnchanged(List<RowValues> rows, Set<String> columns) {
        return rows.size() == 1
                && columns.stream().allMatch(column -> rows.get(0).agrees(write.assigned(), column));
    }

    /** Returns the only row as the session has read it, or null if it lacks one of the columns. */
    private @Nullable View remembered(Collection<String> columns) {
        RowValues row = write.rows().example();
        List<String> rowKey = write.rows().table().rowKey();
        if (rowKey.isEmpty() || !row.has(rowKey)) {
            return null;
        }
        long since = context.began();
        EntityRow entity = write.entity();
        RowSnapshot snapshot = entity == null ? null : entity.snapshot();
        if (!row.has(columns) && entity != null && snapshot != null && isRecent(snapshot.since())) {
            row = entity.loaded(columns).with(row);
            since = Math.min(since, snapshot.since());
        }
        KeySource keys = dependency.keys();
        if (!row.has(columns)
                && keys != null
                && keys.referrers() == null
                && dependency.use() == Dependency.Use.ELEMENTS
                && rowKey.size() == 1) {
            CollectionOwners.Owner owner = TransactionSync.of(context.session())
                    .reads()
                    .owners()
                    .ownerOf(
                            dependency.role().name(),
                            Objects.requireNonNull(row.get(rowKey).get(0)));
            if (owner != null && isRecent(owner.since())) {
                row = RowValues.of(keys.columns().get(0), owner.key()).with(row);
                since = Math.min(since, owner.since());
            }
        }
        return row.has(columns) ? new View(List.of(row), since) : null;
    }

    /** State from an earlier transaction is of no use if all entries stored since then would be locked. */
    private boolean isRecent(long since) {
        return locks.rows().isAfterRollbacks(since)
                && (since >= context.began()
                        || (locks.detectsConflicts()
                                && !isWatched()
                                && !locks.rows().hasChangedEarlier(role)));
    }

    private void lockBeforeAndAfter(List<RowValues> before) {
        List<String> columns = keys().columns();
        if (!Collections.disjoint(columns, write.opaque())) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        Set<List<@Nullable Object>> values = new LinkedHashSet<>();
        for (RowValues row : before) {
            values.add(RowSet.require(row, columns));
            values.add(row.with(write.assigned()).get(columns));
        }
        RowValues after = write.rows().example().with(write.assigned());
        if (after.has(columns)) {
            values.add(after.get(columns)); // also if the select has not seen the row
        }
        lockReadersOf(values);
        lockMarker();
    }

    private void lockReadersOf(Set<List<@Nullable Object>> values) {
        KeySource.Referrers referrers = keys().referrers();
        if (dependency.use() == Dependency.Use.SUBQUERY
                && values.stream().flatMap(List::stream).anyMatch(RowSelector::mayBePadded)) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        if (referrers == null) {
            values.forEach(this::lockKey);
            return;
        }
        List<RowValues> examples = values.stream()
                .filter(each -> !each.contains(null))
                .map(each -> RowValues.of(referrers.columns(), each))
                .toList();
        selector.select(
                        context.cache().mapping().table(referrers.table()),
                        referrers.keyColumns(),
                        examples,
                        RowSet.Search.ADDITIONAL)
                .forEach(row -> lockKey(RowSet.require(row, referrers.keyColumns())));
        // No row lock keeps others from adding referrers until the commit.
        locks.lockPart(role, RoleLock.storedSince(context.began()));
    }

    private void lockKey(List<@Nullable Object> key) {
        if (!hasEntry(key)) {
            return;
        }
        Object id = context.toId(dependency.role(), key);
        // Neither subqueries nor the database's cascades know of @TenantId.
        boolean isCascade = write.entity() == null && context.writer().kind() == Role.Kind.ENTITY;
        if (context.crossesTenants(dependency.role())
                || ((isCascade || dependency.use() == Dependency.Use.SUBQUERY)
                        && context.session()
                                .getFactory()
                                .getDefinedFilterNames()
                                .contains(CacheMapping.TENANT_FILTER))) {
            entries.lockIdOfAllTenants(context.session(), id);
        } else {
            entries.lockId(context.session(), id);
        }
    }

    private boolean hasEntry(List<@Nullable Object> key) {
        return dependency.role().kind() == Role.Kind.NATURAL_ID || !key.contains(null);
    }

    /** Hibernate changes a many-to-many bag by deleting all its links, and inserting most of them again. */
    private boolean isLinkWrite() {
        return context.writer().kind() == Role.Kind.COLLECTION
                && dependency.use() == Dependency.Use.OWNED_ROWS
                && write.rows().table().hasOnlyLinks()
                && locks.isDeferred();
    }

    /** If two transactions rewrite one bag, the second delete may miss the links that the first has restored, which doubles them. */
    private void lockDeletedLinks(View links) {
        links.rows.forEach(row -> lockLinkUnlessRestored(row, -1));
        RowValues owner = write.rows().example();
        Bytes marker =
                RowMarkers.of(role, owner, owner.columns().stream().sorted().toList());
        locks.lockUnreported(role, List.of(marker));
        onConflict(
                List.of(
                        new ConflictCheck(role, marker, links.since),
                        new ConflictCheck(role, role.marker(), links.since)),
                links.since,
                null,
                () -> lockBeforeAndAfter(links.rows));
    }

    private void lockLinkUnlessRestored(RowValues link, int count) {
        List<@Nullable Object> key = RowSet.require(link, keys().columns());
        locks.rows().lockUnlessRestored(List.of(role, link), count, () -> orClear(() -> lockKey(key)));
    }

    /** Without the marker of a row, any write of the role counts as a conflict. */
    private void lockNewerOnConflict(long since, Bytes marker, @Nullable BooleanSupplier isRuledOut) {
        List<ConflictCheck> checks = !dependency.hasMarkers() || marker.equals(role.marker())
                ? List.of(new ConflictCheck(role, null, since))
                : List.of(new ConflictCheck(role, marker, since), new ConflictCheck(role, role.marker(), since));
        onConflict(checks, since, isRuledOut, () -> {
            if (movesToUnknownKey()) {
                throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
            }
            locks.lockPart(role, RoleLock.storedSince(since));
            lockMarker();
        });
    }

    /** An update of a part of a composite key combines it with another transaction's other part. */
    private boolean movesToUnknownKey() {
        KeySource keys = dependency.keys();
        return keys != null
                && keys.columns().stream().anyMatch(write.assigned().columns()::contains)
                && keys.columns().stream()
                        .anyMatch(column -> !write.assigned().columns().contains(column)
                                && !write.rows().table().writersOf(column).isEmpty());
    }

    /** @param isRuledOut may spare the checks after the statements; null if nothing can */
    private void onConflict(
            List<ConflictCheck> checks, long since, @Nullable BooleanSupplier isRuledOut, Runnable locking) {
        locks.discardFills(role); // the checks do not see the transaction's own writes
        if (isWatched()) {
            locking.run(); // plain SQL takes no locks
        } else if (isRuledOut != null) {
            locks.lockOnConflictUnless(isRuledOut, checks, role, since, () -> orClear(locking));
        } else {
            locks.lockOnConflict(checks, role, since, () -> orClear(locking));
        }
    }

    private boolean isWatched() {
        return context.cache().freshness().watches(dependency.role());
    }

    private void lockMarker() {
        locks.rows().recordChange(role);
        if (dependency.hasMarkers()) {
            locks.lockUnreported(role, List.of(marker()));
        }
    }

    private Bytes marker() {
        return RowMarkers.of(role, write.rows().example(), write.rows().table().rowKey());
    }
}
