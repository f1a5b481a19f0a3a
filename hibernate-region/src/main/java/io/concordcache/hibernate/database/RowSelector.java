package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.SessionInternals;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.KeyShape;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.raft.log.Log;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.type.BasicType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.ValueBinder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Selects columns in a session's transaction. It locks no rows, and so adds no deadlock. Thread-safe. */
public final class RowSelector {
    /** The default bound of a region. With more keys than this, clearing the role loses little. */
    public static final int MAX_ROWS = 10_000;

    private static final Logger LOG = Log.of(RowSelector.class);

    private final Set<String> refusedTables = ConcurrentHashMap.newKeySet();

    public boolean canSelect(DatabaseSchema schema, MappedTable table, String column) {
        return table.sqlName() != null
                && table.typed(column) != null
                && schema.columns().containsKey(table.name() + "." + column)
                && !schema.unreadableTables().contains(table.name())
                && !refusedTables.contains(table.name());
    }

    /**
     * Returns up to {@link #MAX_ROWS} rows that equal one of the examples, or null if the database refuses the statement.
     * A value that may not equal the application's own is left out.
     *
     * @param examples at least one; all with the same columns, and without nulls
     * @throws IllegalArgumentException if a value does not fit its column
     */
    public @Nullable List<RowValues> select(
            SharedSessionContractImplementor session,
            MappedTable table,
            List<String> columns,
            List<RowValues> examples) {
        List<String> restricted = examples.get(0).columns().stream().sorted().toList();
        String sql = "select " + names(table, columns).collect(Collectors.joining(",")) + " from " + table.sqlName()
                + " where " + condition(table, restricted, examples.size());
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        try {
            PreparedStatement statement = jdbc.getStatementPreparer().prepareQueryStatement(sql, false, null);
            try {
                statement.setMaxRows(MAX_ROWS);
                int position = 1;
                for (RowValues example : examples) {
                    for (String column : restricted) {
                        bind(
                                statement,
                                position++,
                                typed(table, column).type(),
                                Objects.requireNonNull(example.values().get(column)),
                                session);
                    }
                }
                return read(statement, table, columns, session);
            } catch (SQLException e) {
                throw session.getJdbcServices()
                        .getSqlExceptionHelper()
                        .convert(e, "cannot find the cache entries that a write changes", sql);
            } finally {
                jdbc.getLogicalConnection().getResourceRegistry().release(statement);
                jdbc.afterStatementExecution();
            }
        } catch (JDBCException e) {
            if (SessionInternals.abortsOnError(session) || !isRefusal(e)) {
                throw e;
            }
            if (refusedTables.add(table.name())) {
                LOG.warn(
                        "Writes clear the roles that read {}, because their keys cannot be selected. Grant SELECT on it: {}",
                        table.sqlName(),
                        e.getMessage());
            }
            return null;
        }
    }

    /** The standard's class of access violations, and the states of H2 and SQL Server. */
    private static boolean isRefusal(JDBCException e) {
        return e instanceof SQLGrammarException
                || String.valueOf(e.getSQLState()).matches("42...|90096|S0005");
    }

    /** PostgreSQL assigns a parameter of another type to a column, but does not compare them. */
    public boolean canCompare(
            DatabaseSchema schema, MappedTable table, String column, SharedSessionContractImplementor session) {
        if (!canSelect(schema, table, column)) {
            return false;
        }
        int actual = schema.columns()
                .getOrDefault(table.name() + "." + column, ColumnType.UNKNOWN)
                .code();
        int mapped = typed(table, column).type().getJdbcType().getJdbcTypeCode();
        return !SessionInternals.abortsOnError(session)
                || (SqlTypes.isNumericType(actual) == SqlTypes.isNumericType(mapped)
                        && SqlTypes.isCharacterType(actual) == SqlTypes.isCharacterType(mapped));
    }

    public static boolean mayBePadded(@Nullable Object value) {
        return value instanceof String text && text.endsWith(" ");
    }

    private static String condition(MappedTable table, List<String> columns, int examples) {
        if (columns.size() == 1 && examples > 1) {
            return typed(table, columns.get(0)).sqlName() + " in ("
                    + String.join(",", Collections.nCopies(examples, "?")) + ")";
        }
        return String.join(
                " or ",
                Collections.nCopies(
                        examples, names(table, columns).map(name -> name + "=?").collect(Collectors.joining(" and "))));
    }

    private static Stream<String> names(MappedTable table, List<String> columns) {
        return columns.stream().map(column -> typed(table, column).sqlName());
    }

    private static MappedTable.TypedColumn typed(MappedTable table, String column) {
        return Objects.requireNonNull(table.typed(column));
    }

    @SuppressWarnings("unchecked") // the value is coerced to the binder's type
    private static void bind(
            PreparedStatement statement,
            int position,
            BasicType<?> type,
            Object value,
            SharedSessionContractImplementor session)
            throws SQLException {
        ((ValueBinder<Object>) type.getJdbcValueBinder())
                .bind(statement, KeyShape.coerce(value, type), position, session);
    }

    private static List<RowValues> read(
            PreparedStatement statement,
            MappedTable table,
            List<String> columns,
            SharedSessionContractImplementor session)
            throws SQLException {
        List<RowValues> rows = new ArrayList<>();
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                Map<String, @Nullable Object> values = new HashMap<>();
                for (int i = 0; i < columns.size(); i++) {
                    Object value = typed(table, columns.get(i))
                            .type()
                            .getJdbcValueExtractor()
                            .extract(found, i + 1, session);
                    if (!(value instanceof Date || mayBePadded(value))) {
                        values.put(columns.get(i), value);
                    }
                }
                rows.add(new RowValues(values));
            }
        }
        return rows;
    }
}
