package io.concordcache.hibernate.change;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.SqlNames;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change table through a cursor: a database snapshot, all of whose transactions are invalidated in one store. Unlike a row id, a snapshot
 * does not skip a transaction that commits late. Immutable.
 */
final class PostgresqlChangeTable {
    /** A larger backlog is read as a list of tables. */
    static final int MAX_ROWS = 5_000;

    /** A backlog of this size is not read further, and stands for all tables. */
    private static final int MAX_COUNTED = 1_000_000;

    private static final int PURGED_ROWS = 20_000;

    /**
     * A row of the cursor table.
     *
     * @param versions of the watched tables when the cursor last advanced; empty for a new cursor
     * @param largestBound the largest {@code max-staleness} of all cursors
     */
    record Cursor(String id, String snapshot, List<String> versions, boolean needsRenewal, Duration largestBound) {}

    /** The changes between a cursor and a later snapshot. */
    record Pending(Cursor cursor, String snapshot, long rows, List<RowChange> changes) {
        boolean isComplete() {
            return rows < MAX_COUNTED;
        }
    }

    private final String changes;
    private final String cursors;
    private final String await;
    private final String selectRows;
    private final String selectTables;

    PostgresqlChangeTable(PostgresqlDdl ddl) {
        changes = ddl.shared(PostgresqlDdl.CHANGES);
        cursors = ddl.shared(PostgresqlDdl.CURSORS);
        await = ddl.shared(PostgresqlDdl.AWAIT);
        selectRows = select("1, table_name, operation, keys, changed_columns", MAX_ROWS + 1, "");
        selectTables = select("count(*), table_name, null, null, null", MAX_COUNTED, "group by table_name");
    }

    /**
     * One statement reads the cursor, the snapshot and the rows, so no purge comes between them. The cursor's row has the count 0. The upper bound
     * only makes the planner use the index.
     */
    private String select(String columns, int limit, String grouping) {
        return """
            with r as (select * from %1$s where id = ?)
            select 0::bigint, applied::text, pg_current_snapshot()::text, string_to_array(versions, ','), null::text[], renewed < now() - interval '1 minute',
              (select extract(epoch from max(max_staleness)) * 1000 from %1$s)::bigint from r
            union all select %2$s, false, 0 from (
              select * from %3$s
              where transaction_id >= (select pg_snapshot_xmax(applied) from r) and transaction_id < (select pg_snapshot_xmax(pg_current_snapshot()))
                or transaction_id = any(array(select pg_snapshot_xip(applied) from r))
              limit %4$s) pending %5$s
            """.formatted(cursors, columns, changes, limit, grouping);
    }

    /**
     * Creates the cursor if it is missing. It is committed before the read, so a concurrent purge keeps all later rows.
     *
     * @param onCount receives the number of pending rows; that of a large backlog first as a lower bound
     */
    Pending read(Connection connection, String cursorId, Duration maxStaleness, LongConsumer onCount)
            throws SQLException {
        Pending pending = query(connection, selectRows, cursorId);
        if (pending == null) {
            var _ = Statements.update(
                    connection,
                    "insert into " + cursors
                            + " values (?, pg_current_snapshot(), '', ? * interval '1 millisecond', now()) on conflict do nothing",
                    cursorId,
                    maxStaleness.toMillis());
        } else {
            onCount.accept(pending.rows);
        }
        if (pending == null || pending.rows > MAX_ROWS) {
            pending = query(connection, selectTables, cursorId);
        }
        if (pending == null) {
            throw new SQLException("this node's row in " + cursors + " was deleted");
        }
        onCount.accept(pending.rows);
        return pending;
    }

    private static @Nullable Pending query(Connection connection, String sql, String cursorId) throws SQLException {
        List<Pending> heads = new ArrayList<>();
        List<RowChange> found = new ArrayList<>();
        long rows = Statements.query(
                        connection,
                        sql,
                        row -> {
                            if (row.getLong(1) == 0) {
                                heads.add(new Pending(
                                        new Cursor(
                                                cursorId,
                                                row.getString(2),
                                                List.of(texts(row, 4)),
                                                row.getBoolean(6),
                                                Duration.ofMillis(row.getLong(7))),
                                        row.getString(3),
                                        0,
                                        List.of()));
                            } else {
                                found.add(change(row));
                            }
                            return row.getLong(1);
                        },
                        cursorId)
                .stream()
                .mapToLong(Long::longValue)
                .sum();
        return heads.isEmpty() ? null : new Pending(heads.get(0).cursor, heads.get(0).snapshot, rows, found);
    }

    static RowChange change(ResultSet row) throws SQLException {
        String operation = row.getString(3);
        if (operation == null) {
            return RowChange.ofWholeTable(row.getString(2));
        }
        Map<String, Optional<String>> before = new HashMap<>();
        Map<String, Optional<String>> after = new HashMap<>();
        String[] keys = texts(row, 4);
        for (int i = 0; i + 2 < keys.length; i += 3) {
            before.put(keys[i], Optional.ofNullable(keys[i + 1]));
            after.put(keys[i], Optional.ofNullable(keys[i + 2]));
        }
        MutationType type = MutationType.valueOf(operation);
        Set<String> columns = Stream.of(texts(row, 5)).map(SqlNames::normalize).collect(Collectors.toSet());
        return new RowChange(
                row.getString(2),
                type,
                columns.isEmpty() ? null : columns,
                switch (type) {
                    case INSERT -> List.of(after);
                    case UPDATE -> List.of(before, after);
                    case DELETE -> List.of(before);
                });
    }

    private static String[] texts(ResultSet row, int column) throws SQLException {
        Array array = row.getArray(column);
        return array == null ? new String[0] : (String[]) array.getArray();
    }

    /** Moves the cursor past the pending changes, unless another node has moved it. */
    void advance(Connection connection, Pending pending, List<String> versions) throws SQLException {
        Cursor from = pending.cursor;
        var _ = Statements.update(
                connection,
                "update " + cursors
                        + " set applied = ?::pg_snapshot, versions = ?, renewed = now() where id = ? and applied::text = ? and versions = ?",
                pending.snapshot,
                String.join(",", versions),
                from.id,
                from.snapshot,
                String.join(",", from.versions));
    }

    /** Deletes a cursor that nobody will use again, so that it delays neither waits nor purges. */
    void delete(Connection connection, String cursorId) throws SQLException {
        var _ = Statements.update(connection, "delete from " + cursors + " where id = ?", cursorId);
    }

    /** Deletes abandoned cursors, and some of the rows that all others have passed. Waits for no other deletion. Returns whether more rows are due. */
    boolean purge(Connection connection) throws SQLException {
        var _ = Statements.update(
                connection,
                "delete from %1$s where id in (select id from %1$s where renewed < now() - interval '5 minutes' for update skip locked)"
                        .formatted(cursors));
        return Statements.update(connection, """
            delete from %1$s where ctid = any(array(
              select ctid from %1$s where transaction_id < (select pg_snapshot_xmin(applied) from %2$s order by 1 limit 1) order by transaction_id limit %3$s
              for update skip locked))
            """.formatted(changes, cursors, PURGED_ROWS)) > PURGED_ROWS / 2;
    }

    /** Waits until every cursor has passed the changes committed so far, or its bound has elapsed. */
    void awaitCursors(Connection connection) throws SQLException {
        var _ = Statements.query(connection, "select " + await + "()", row -> true);
    }
}
