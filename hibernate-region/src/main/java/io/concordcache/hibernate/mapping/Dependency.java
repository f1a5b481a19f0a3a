package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * States that the cached values of a role are read from a table.
 *
 * @param columns the columns that are read, or null for any
 * @param keys null if a changed row does not lead to the entries
 */
public record Dependency(
        Role role,
        Use use,
        String table,
        @Nullable Set<String> columns,
        @Nullable KeySource keys) {

    /** What the table is to the role. */
    public enum Use {
        /** Has the row of an entity. */
        PRIMARY_ROW,
        /** Has further rows of one entry: a secondary table or a collection table. */
        OWNED_ROWS,
        /** Has the elements of a one-to-many collection, which can move between owners. */
        ELEMENTS,
        /** Decides the order, keys or visibility of associated entities. */
        TARGETS,
        /** Is named in a formula, restriction or subselect. */
        SUBQUERY,
        /** Is not mapped, or is read by a view or function that the role reads, according to the database. */
        VIEW
    }

    public boolean isAffectedBy(TableChange change) {
        if (change.type() == MutationType.INSERT && use != Use.ELEMENTS) {
            return use == Use.OWNED_ROWS
                    || use == Use.SUBQUERY
                    || use == Use.VIEW; // the absence of an entity is not cached
        }
        Set<String> written = change.columns();
        return columns == null || written == null || !Collections.disjoint(columns, written);
    }

    /** Returns whether a write of one entry of the role leaves its other entries unchanged. */
    public boolean isPerEntry() {
        return use == Use.PRIMARY_ROW || use == Use.OWNED_ROWS;
    }

    /** Returns whether each write to the table clears the role, as with {@code @Synchronize}. */
    public boolean isOnWholeTable() {
        return (use == Use.SUBQUERY || use == Use.VIEW) && columns == null && keys == null;
    }

    public boolean readsAll(Set<String> some) {
        return columns == null || columns.containsAll(some);
    }

    /** Returns whether each write that affects the role locks a marker. */
    public boolean hasMarkers() {
        return !isPerEntry();
    }
}
