package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.codec.IdSpellings;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Chooses the marker of a row, which is the same for each Java type and spelling of its identifier. */
final class RowMarkers {
    private RowMarkers() {}

    /** Returns the marker of all rows if the identifier is unknown. */
    static Bytes of(RoleHandle role, RowValues row, List<String> idColumns) {
        return idColumns.isEmpty() || !row.has(idColumns)
                ? role.marker()
                : role.rowMarker(row.get(idColumns).stream()
                        .map(RowMarkers::canonicalText)
                        .toList()
                        .hashCode());
    }

    private static String canonicalText(@Nullable Object value) {
        if (value instanceof Number number) {
            return Long.toString(number.longValue());
        }
        return value instanceof String || value instanceof UUID ? IdSpellings.fold(value.toString()) : "";
    }
}
