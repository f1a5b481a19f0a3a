package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.KeyShape;
import io.concordcache.hibernate.mapping.MappedTable;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
import org.slf4j.LoggerFactory;

/** Selects columns in a session's transaction. The caller ensures that the application cannot notice that. Thread-safe. */
public final class RowSelector {
    /** The default bound of a region. With more keys than this, clearing the role loses little. */
    public static final int MAX_ROWS = 10_000;

    /** MySQL's error for a table that the application's {@code lock tables} does not name. */
    public static final int TABLE_NOT_LOCKED = 1100;

    private static final Logger LOG = LoggerFactory.getLogger(RowSelector.class);

    /** The values to look for in a table. */
    public record Example(MappedTable table, RowValues row) {
        private List<String> columns() {
            return row.columns().stream().sorted().toList();
        }
    }

    private interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private final Set<String> refusedTables = ConcurrentHashMap.newKeySet();
    private final Supplier<DatabaseProbe> database;
    private final MissingIndexes missingIndexes;

    public RowSelector(Supplier<DatabaseProbe> database) {
        this.database = database;
        missingIndexes = new MissingIndexes(database);
    }

    public MissingIndexes missingIndexes() {
        return missingIndexes;
    }

    public boolean canSelect(DatabaseSchema schema, MappedTable table, String column) {
        return table.sqlName() != null
                && table.typed(column) != null
                && schema.columns().containsKey(table.name() + "." + column)
                && !schema.unreadableTables().contains(table.name())
                && !refusedTables.contains(table.name());
    }

    /**
     * Returns up to {@link #MAX_ROWS} rows that equal one of the examples, or null if the database refuses the statement or a value does not
     * fit its column. A value that may not equal the application's own is left out.
     *
     * @param examples at least one; all with the same columns, and without nulls
     */
    public @Nullable List<RowValues> select(
            SharedSessionContractImplementor session,
            MappedTable table,
            List<String> columns,
            List<RowValues> examples) {
        String sql = "select " + names(table, columns).collect(Collectors.joining(","))
                + source(new Example(table, examples.get(0)), examples.size());
        return query(
                session,
                sql,
                examples.stream().map(each -> new Example(table, each)).toList(),
                found -> read(found, table, columns, session));
    }

    /** As {@link #select}, but also returns null instead of scanning a large table, which it adds to the {@link #missingIndexes}. */
    public @Nullable List<RowValues> selectWithoutLargeScan(
            SharedSessionContractImplementor session,
            MappedTable table,
            List<String> columns,
            List<RowValues> examples) {
        Example first = new Example(table, examples.get(0));
        if (missingIndexes.isIndexed(table, first.row.columns())) {
            return select(session, table, columns, examples);
        }
        List<Optional<RowValues>> rows = query(
                session,
                boundedScan(columns, first, examples.size()),
                examples.stream().map(each -> new Example(table, each)).toList(),
                found -> found.getInt(columns.size() + 1) == 0
                        ? Optional.of(read(found, table, columns, session))
                        : Optional.empty());
        if (rows != null && rows.stream().anyMatch(Optional::isEmpty)) {
            missingIndexes.add(table, first.row.columns());
            database.get().lateTables().reread(table.name(), session);
            return null;
        }
        return rows == null ? null : rows.stream().flatMap(Optional::stream).toList();
    }

    /**
     * Searches only as many rows as a small table has, and adds a row that ends with 1 if there are more. Unlike statistics, this is right just after
     * an import, and for each tenant's own table.
     */
    private String boundedScan(List<String> columns, Example example, int count) {
        MvccDatabase syntax = Objects.requireNonNull(database.get().mvcc());
        MappedTable table = example.table;
        String outer = names(table, columns).collect(Collectors.joining(",", "select ", ","));
        String inner = Stream.concat(names(table, columns), names(table, example.columns()))
                .distinct()
                .collect(Collectors.joining(",", " from (select ", " from " + table.sqlName()));
        return outer + 1 + inner + syntax.limit(MissingIndexes.MAX_SCANNED_ROWS, 1) + ") excess union all "
                + outer + 0 + inner + syntax.limit(0, MissingIndexes.MAX_SCANNED_ROWS) + ") head where "
                + condition(table, example.columns(), count);
    }

    /** Returns the examples that no row equals, with one statement. Returns none in the cases in which {@link #select} returns null. */
    public Set<Example> withoutRows(SharedSessionContractImplementor session, List<Example> examples) {
        String sql = IntStream.range(0, examples.size())
                .mapToObj(i -> "select " + i + source(examples.get(i), 1))
                .collect(Collectors.joining(" union "));
        List<Example> matched = query(session, sql, examples, found -> examples.get(found.getInt(1)));
        return matched == null
                ? Set.of()
                : examples.stream().filter(each -> !matched.contains(each)).collect(Collectors.toSet());
    }

    private <T> @Nullable List<T> query(
            SharedSessionContractImplementor session, String sql, List<Example> parameters, RowReader<T> reader) {
        try {
            return execute(session, sql, parameters, reader);
        } catch (IllegalArgumentException notConvertible) {
            return null;
        } catch (JDBCException e) {
            if (database.get().mvcc() == MvccDatabase.MYSQL && e.getErrorCode() == TABLE_NOT_LOCKED) {
                return null;
            }
            if (SessionInternals.abortsOnError(session) || !isRefusal(e)) {
                throw e;
            }
            MappedTable table = parameters.get(0).table;
            if (parameters.stream().allMatch(each -> each.table.equals(table)) && refusedTables.add(table.name())) {
                LOG.warn(
                        "Writes clear the cached entities and collections that read {}, because their keys cannot be selected. Grant SELECT on it: {}",
                        table.sqlName(),
                        e.getMessage());
            }
            return null;
        }
    }

    private <T> List<T> execute(
            SharedSessionContractImplementor session, String select, List<Example> parameters, RowReader<T> reader) {
        // MySQL's driver implements setMaxRows with two further statements.
        boolean hasLimit = database.get().mvcc() == MvccDatabase.MYSQL;
        String sql = hasLimit ? select + MvccDatabase.MYSQL.limit(0, MAX_ROWS) : select;
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        PreparedStatement statement = jdbc.getStatementPreparer().prepareQueryStatement(sql, false, null);
        try {
            if (!hasLimit) {
                statement.setMaxRows(MAX_ROWS);
            }
            int position = 1;
            for (Example example : parameters) {
                for (String column : example.columns()) {
                    bind(
                            statement,
                            position++,
                            typed(example.table, column).type(),
                            Objects.requireNonNull(example.row.values().get(column)),
                            session);
                }
            }
            List<T> rows = new ArrayList<>();
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    rows.add(reader.read(found));
                }
            }
            return rows;
        } catch (SQLException e) {
            throw session.getJdbcServices()
                    .getSqlExceptionHelper()
                    .convert(e, "cannot find the cache entries that a write changes", sql);
        } finally {
            jdbc.getLogicalConnection().getResourceRegistry().release(statement);
            jdbc.afterStatementExecution();
        }
    }

    private static String source(Example example, int count) {
        return " from " + example.table.sqlName() + " where " + condition(example.table, example.columns(), count);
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

    private static RowValues read(
            ResultSet found, MappedTable table, List<String> columns, SharedSessionContractImplementor session)
            throws SQLException {
        Map<String, @Nullable Object> values = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            try {
                Object value = typed(table, columns.get(i))
                        .type()
                        .getJdbcValueExtractor()
                        .extract(found, i + 1, session);
                if (!(value instanceof Date || mayBePadded(value))) {
                    values.put(columns.get(i), value);
                }
            } catch (RuntimeException e) {
                LOG.debug(
                        "The mapping cannot read {}.{}",
                        table.name(),
                        columns.get(i),
                        e); // such as an unknown enum constant
            }
        }
        return new RowValues(values);
    }
}
