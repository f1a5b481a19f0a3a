package io.concordcache.hibernate.guard;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.KeyDomain;
import java.time.temporal.Temporal;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a writer knows of the write of one row, or of several with the same known values. A column that is missing from the values is unknown.
 *
 * @param before the values that the row has when it is written; ignored for an insert
 * @param after the values that an insert or update assigns
 * @param written the columns that an update may assign; null for all
 * @param raisesVersion whether an update certainly increments the row's version
 */
public record RowChange(
        MutationType type,
        RowValues before,
        RowValues after,
        @Nullable Set<String> written,
        boolean raisesVersion) {
    /** An update of more columns counts as the exchange of the row, which needs fewer guards. */
    private static final int MAX_COLUMNS = 24;

    private static final Set<String> ROWS = Set.of(Guard.ROWS);

    /** Returns the same write of a row that may have any values, apart from its identifier. */
    public RowChange ofUnknownRow(GuardLayout layout) {
        return new RowChange(type, before.filter(layout.id()::equals), after, written, raisesVersion);
    }

    /** Returns the guards to lock, which include each that a changed result may need. */
    public Set<Guard> guardsIn(GuardLayout layout) {
        return guardsIn(layout, changedColumns(layout, column -> keeps(layout, column)));
    }

    /** A session knows a reference by its target's key, which the column may spell differently. */
    private boolean keeps(GuardLayout layout, String column) {
        Object value = after.values().get(column);
        return isValue(value)
                && before.agrees(after, column)
                && !(value instanceof String && layout.isReference(column));
    }

    /** The same if the old values are those of a condition. A row may match them with another spelling, so each assignment counts as a change. */
    public Set<Guard> guardsOfMatchesIn(GuardLayout layout) {
        return guardsIn(layout, changedColumns(layout, _ -> false));
    }

    private Set<Guard> guardsIn(GuardLayout layout, @Nullable Set<String> changed) {
        Set<String> changes = changed == null || changed.size() > MAX_COLUMNS ? ROWS : changed;
        Set<Guard> guards = new LinkedHashSet<>();
        guards.add(layout.ofTable(Guard.ANY));
        changes.forEach(change -> guards.add(layout.ofTable(change)));
        if (layout.version() != null && type != MutationType.INSERT && !raisesVersion) {
            guards.add(layout.ofTable(Guard.UNVERSIONED)); // after a delete, another row may take the same version
        }
        layout.keys().forEach((column, domain) -> {
            boolean moves = changed == null || changed.contains(column);
            Set<String> ofScope = column.equals(layout.id()) ? Set.of() : moves ? ROWS : changes;
            if (type != MutationType.INSERT) {
                addScope(layout, column, domain, before, ofScope, guards);
            }
            if (type != MutationType.DELETE
                    && moves
                    && (type == MutationType.INSERT || written == null || written.contains(column))) {
                addScope(layout, column, domain, after, ofScope, guards);
            }
        });
        return guards;
    }

    /** Returns null if any column may change, or the row comes or goes. */
    private @Nullable Set<String> changedColumns(GuardLayout layout, Predicate<String> isKept) {
        if (type != MutationType.UPDATE || written == null) {
            return null;
        }
        Set<String> changed = new HashSet<>(written);
        changed.removeIf(isKept);
        changed.addAll(layout.setByDatabase());
        changed.remove(layout.version());
        return changed.contains(layout.id()) ? null : changed;
    }

    /** The application may have edited any other object, or have given it an {@code equals} that ignores a part. */
    private static boolean isValue(@Nullable Object value) {
        return value == null
                || value instanceof String
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof Enum
                || value instanceof UUID
                || value instanceof Temporal;
    }

    /** A null equals nothing, so it has no scope. */
    private static void addScope(
            GuardLayout layout, String column, KeyDomain domain, RowValues row, Set<String> changes, Set<Guard> to) {
        Object value = row.values().get(column);
        if (value != null || !row.columns().contains(column) || !domain.keepsNull()) {
            String token = value == null ? null : domain.token(value);
            to.add(layout.ofKey(column, token, Guard.ANY));
            changes.forEach(change -> to.add(layout.ofKey(column, token, change)));
        }
    }
}
