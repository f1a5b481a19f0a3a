package io.concordcache.hibernate.write;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.database.WriteEffects;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.guard.RowChange;
import io.concordcache.hibernate.region.GuardRegion;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.sql.SqlValue;
import io.concordcache.hibernate.sql.SqlWrite;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ChangeSink;
import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds the guards of the rows that an execution names, or the query spaces of their table if guards cannot be used now (ADR 66). Immutable. */
final class GuardBinder implements WritePlan.KeyStep {
    /** A statement that lists more rows or values locks the query space. */
    private static final int MAX_ROWS = 100;

    /** The values of some key columns. */
    private record Row(Map<String, SqlValue> before, Map<String, SqlValue> after) {}

    private final GuardRegion region;
    private final RoleHandle timestamps;
    private final RoleHandle role;
    private final GuardLayout layout;
    private final MutationType type;
    private final @Nullable Set<String> written;
    private final List<Row> rows;

    private GuardBinder(TimestampsRegionImpl timestamps, GuardLayout layout, SqlWrite write, List<Row> rows) {
        region = timestamps.guards();
        this.timestamps = RoleHandle.ofRegion(timestamps);
        role = region.roleOf(write.table());
        this.layout = layout;
        type = WriteEffects.typeOf(write);
        // No result that reads another column relies on its guards.
        written = write.columns() instanceof Set<String> columns
                ? columns.stream().filter(layout.table().columns()::contains).collect(Collectors.toUnmodifiableSet())
                : null;
        this.rows = rows;
    }

    /** Returns null if the write must lock the query space, or if its guards would spare no result. */
    static @Nullable GuardBinder of(TimestampsRegionImpl timestamps, SqlWrite write) {
        GuardLayout layout = timestamps.guards().layoutOf(write.table());
        if (layout == null || write.type() == SqlWrite.Type.TRUNCATE || write.type() == SqlWrite.Type.CREATE) {
            return null;
        }
        List<Map<String, SqlValue>> before = valuesOf(write.before(), layout);
        List<Map<String, SqlValue>> after = valuesOf(write.after(), layout);
        int count = Math.max(before.size(), after.size());
        if (count == 0
                || count > MAX_ROWS
                || (write.columns() == null && (before.contains(Map.of()) || after.contains(Map.of())))) {
            return null;
        }
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rows.add(new Row(
                    before.isEmpty() ? Map.of() : atMost(before, i), after.isEmpty() ? Map.of() : atMost(after, i)));
        }
        return new GuardBinder(timestamps, layout, write, List.copyOf(rows));
    }

    /** Each value of a key column has guards of its own, so it suffices that it occurs in one row, with any values of the others. */
    private static List<Map<String, SqlValue>> valuesOf(List<SqlWrite.Rows> all, GuardLayout layout) {
        List<Map<String, SqlValue>> rows = new ArrayList<>();
        for (SqlWrite.Rows each : all) {
            Map<String, List<SqlValue>> lists = new HashMap<>(each.values());
            lists.keySet().retainAll(layout.keys().keySet());
            int count = lists.values().stream().mapToInt(List::size).max().orElse(1);
            for (int i = 0; i < count && rows.size() <= MAX_ROWS; i++) {
                int index = i;
                rows.add(lists.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, list -> atMost(list.getValue(), index))));
            }
        }
        return rows;
    }

    private static <T> T atMost(List<T> list, int index) {
        return list.get(Math.min(index, list.size() - 1));
    }

    /** Returns false for the query space of a view or a formula that reads the table. */
    boolean replaces(String space) {
        return role.guardedSpaces().contains(KeyCodec.ofQuerySpace(space));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a layout is replaced with the schema
    public void addTo(ChangeSink changes, Parameters parameters) {
        if (region.layoutOf(role.name()) != layout || !region.allowsWritesTo(layout)) {
            role.guardedSpaces().forEach(space -> changes.addKey(timestamps, space));
            return;
        }
        Set<Bytes> keys = new LinkedHashSet<>();
        for (Row row : rows) {
            RowChange change =
                    new RowChange(type, bind(row.before, parameters), bind(row.after, parameters), written, false);
            for (Guard guard : change.guardsOfMatchesIn(layout)) {
                keys.add(guard.key());
            }
        }
        changes.addGuards(role, keys, timestamps);
    }

    /** Omits the values that are unknown. */
    @SuppressWarnings("ReferenceEquality") // a marker
    private RowValues bind(Map<String, SqlValue> row, Parameters parameters) {
        Map<String, @Nullable Object> values = new HashMap<>();
        row.forEach((column, value) -> {
            Object given = KeyBinder.valueOf(value, parameters);
            // The database may generate an identifier in place of a null.
            if (given != null && !(given == Parameters.NULL && column.equals(layout.id()))) {
                values.put(column, given == Parameters.NULL ? null : given);
            }
        });
        return new RowValues(values);
    }
}
