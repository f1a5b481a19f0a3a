package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.TableChange;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a statement or a cascade does to some rows of one table.
 *
 * @param assigned the new values that are known. A changed column that is missing here gets null, keeps its value, or is {@code opaque}
 * @param opaque the columns that get an unknown value
 * @param entity the session's instance of the only row; null for none
 */
record RowWrite(
        TableChange change,
        RowSet rows,
        RowValues assigned,
        Set<String> opaque,
        @Nullable EntityRow entity) {
    MutationType type() {
        return change.type();
    }

    /**
     * Returns which of some columns an update may change; null for an insert, a delete, or an update of any column.
     *
     * @param read null for all
     */
    @Nullable
    Set<String> updatedAmong(@Nullable Set<String> read) {
        Set<String> written = change.columns();
        if (type() != MutationType.UPDATE || written == null) {
            return null;
        }
        Set<String> updated = new HashSet<>(written);
        if (read != null) {
            updated.retainAll(read);
        }
        return updated;
    }
}
