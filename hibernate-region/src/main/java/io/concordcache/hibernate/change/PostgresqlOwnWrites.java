package io.concordcache.hibernate.change;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the triggers have recorded for the running transaction.
 *
 * @param tables the normalized names of the changed tables
 * @param changeTable the quoted name of the table with the rows, or null if the transaction must not read it
 */
record PostgresqlOwnWrites(
        Set<String> tables, long rows, @Nullable String changeTable) {
    static final PostgresqlOwnWrites NONE = new PostgresqlOwnWrites(Set.of(), 0, null);

    /**
     * Reads the triggers' row counters, which follow savepoints. An error would abort the application's transaction, so this needs no right, no installed
     * object and no primary server. A serializable read of the change table would abort its writers.
     */
    private static final String COUNTERS = """
        select tgargs, current_setting('concord.rows_' || tgrelid)::bigint,
          (select c.oid::regclass::text from pg_proc p join pg_class c on relnamespace = pronamespace and relname = '%s'
            where p.oid = tgfoid and has_schema_privilege(relnamespace, 'usage') and has_table_privilege(c.oid, 'select')
              and current_setting('transaction_isolation') <> 'serializable')
        from pg_trigger
        where pg_current_xact_id_if_assigned() is not null and starts_with(tgname, '%s') and current_setting('concord.rows_' || tgrelid, true) <> ''
        """.formatted(PostgresqlDdl.CHANGES, PostgresqlDdl.ROW_TRIGGER);

    static PostgresqlOwnWrites read(Connection connection) throws SQLException {
        Set<String> tables = new HashSet<>();
        Set<@Nullable String> changeTables = new HashSet<>();
        long rows = 0;
        try (PreparedStatement statement = connection.prepareStatement(COUNTERS);
                ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                tables.add(new String(row.getBytes(1), StandardCharsets.UTF_8).split("\0", 2)[0]);
                rows += row.getLong(2);
                changeTables.add(row.getString(3));
            }
        }
        return new PostgresqlOwnWrites(
                tables, rows, changeTables.size() == 1 ? changeTables.iterator().next() : null);
    }

    List<RowChange> wholeTables() {
        return tables.stream().map(RowChange::ofWholeTable).toList();
    }

    List<RowChange> readChanges(Connection connection) throws SQLException {
        if (changeTable == null) {
            return wholeTables();
        }
        List<RowChange> changes = new ArrayList<>();
        try (PreparedStatement statement =
                        connection.prepareStatement("select 1, table_name, operation, keys, changed_columns from "
                                + changeTable + " where transaction_id = pg_current_xact_id_if_assigned()");
                ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                changes.add(PostgresqlChangeTable.change(row));
            }
        }
        return changes;
    }
}
