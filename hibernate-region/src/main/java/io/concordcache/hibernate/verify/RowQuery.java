package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.reflect.DialectInternals;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.database.RowSelector;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.type.descriptor.ValueBinder;
import org.jspecify.annotations.Nullable;

/**
 * One plain select of entities and collections by their keys, in a session's transaction. Several tables are joined to a list of their numbers, so that each
 * row of the result holds one row of one table.
 */
final class RowQuery {
    private static final int MAX_TABLES = 30;
    private static final int MAX_COLUMNS = 900;
    private static final int MAX_KEYS = 10_000;

    /** For a database that limits a list or the parameters, and for a disjunction of composite keys. */
    private static final int FEW_KEYS = 500;

    /** The rows with one key. */
    static final class Result {
        private final List<@Nullable Object> key = new ArrayList<>();
        private final List<Map<SelectableMapping, @Nullable Object>> rows = new ArrayList<>();
        private boolean mayLackRows;

        /** Returns null if a table could not be read, or the database has returned a key in another spelling, which may be this one. */
        @Nullable
        List<Map<SelectableMapping, @Nullable Object>> rows() {
            return mayLackRows ? null : rows;
        }
    }

    private record Part(StoredRows.Table table, List<JdbcMapping> keyTypes, Map<Object, Result> rows) {}

    private final SharedSessionContractImplementor session;
    private final Dialect dialect;
    private final Map<StoredRows, List<Part>> partsOf = new LinkedHashMap<>();
    private final List<Part> parts = new ArrayList<>();
    private int columnCount;
    private int keyCount;
    private boolean hasCompositeKey;

    RowQuery(SharedSessionContractImplementor session) {
        this.session = session;
        dialect = session.getJdbcServices().getDialect();
    }

    /** Returns what {@link #execute} will fill, or null if the statement has no room for the rows, which must have tables. */
    @Nullable
    Result add(StoredRows stored, Object id) {
        Result result = new Result();
        List<JdbcMapping> keyTypes = new ArrayList<>();
        stored.key()
                .breakDownJdbcValues(
                        id,
                        (_, value, column) -> {
                            result.key.add(value);
                            keyTypes.add(column.getJdbcMapping());
                        },
                        session);
        List<Part> own = partsOf.get(stored);
        int keys = stored.tables().size() * keyTypes.size();
        int columns = own != null
                ? 0
                : keys
                        + stored.tables().stream()
                                .mapToInt(each -> each.columns().size())
                                .sum();
        if (!parts.isEmpty()
                && (keyCount + keys > maxKeys(hasCompositeKey || keyTypes.size() > 1)
                        || columnCount + columns > MAX_COLUMNS
                        || (own == null && parts.size() + stored.tables().size() > MAX_TABLES))) {
            return null;
        }
        if (own == null) {
            own = stored.tables().stream()
                    .map(table -> new Part(table, keyTypes, new HashMap<>()))
                    .toList();
            partsOf.put(stored, own);
            parts.addAll(own);
        }
        keyCount += keys;
        columnCount += columns;
        hasCompositeKey |= keyTypes.size() > 1;
        own.forEach(part -> part.rows.put(normalize(result.key), result));
        return result;
    }

    private int maxKeys(boolean isComposite) {
        int parameters = DialectInternals.maxParameters(dialect);
        boolean isLimited = DialectInternals.limitsInLists(dialect) || (parameters > 0 && parameters < MAX_KEYS);
        return isComposite || isLimited ? FEW_KEYS : MAX_KEYS;
    }

    private static Object normalize(List<@Nullable Object> key) {
        return key.stream()
                .<@Nullable Object>map(
                        each -> each instanceof String text ? text.stripTrailing() : Values.normalize(each))
                .toList();
    }

    /** Runs the statement, unless it is empty. */
    void execute() {
        if (parts.isEmpty()) {
            return;
        }
        if (!run(sql(), parts)) {
            for (Part part : parts) {
                String table = part.table.name();
                String sql = "select " + columns(part, table) + " from " + table + " where " + condition(part, table);
                if (!run(sql, List.of(part))) { // then the application cannot write it either
                    part.rows.values().forEach(each -> each.mayLackRows = true);
                }
            }
        }
    }

    /** Returns false if the application's {@code lock tables} does not name a table or alias of the statement. */
    private boolean run(String sql, List<Part> selected) {
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        PreparedStatement statement = jdbc.getStatementPreparer().prepareQueryStatement(sql, false, null);
        try {
            bind(statement, selected);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    read(rows, selected);
                }
            }
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == RowSelector.TABLE_NOT_LOCKED && dialect instanceof MySQLDialect) {
                return false;
            }
            throw session.getJdbcServices()
                    .getSqlExceptionHelper()
                    .convert(e, "cannot compare cached state with the database before writing it", sql);
        } finally {
            jdbc.getLogicalConnection().getResourceRegistry().release(statement);
            jdbc.afterStatementExecution();
        }
    }

    private String sql() {
        StringJoiner select = new StringJoiner(",", "select ", " from ");
        for (int i = 0; i < parts.size(); i++) {
            select.add(columns(parts.get(i), "c" + i));
        }
        if (parts.size() == 1) {
            return select + parts.getFirst().table.name() + " c0 where " + condition(parts.getFirst(), "c0");
        }
        StringBuilder sql = new StringBuilder(select.toString())
                .append(IntStream.range(0, parts.size())
                        .mapToObj(i -> "select " + i + " as n" + DialectInternals.fromDual(dialect))
                        .collect(Collectors.joining(" union all ", "(", ") p")));
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            sql.append(
                    " left join " + part.table.name() + " c" + i + " on p.n=" + i + " and " + condition(part, "c" + i));
        }
        return sql.toString();
    }

    private static String columns(Part part, String alias) {
        StringJoiner columns = new StringJoiner(",");
        part.table.key().forEach(column -> columns.add(alias + "." + column));
        part.table.columns().forEach(column -> columns.add(ModelInternals.readExpression(column, alias)));
        return columns.toString();
    }

    private static String condition(Part part, String alias) {
        List<String> key = part.table.key();
        int count = part.rows.size();
        if (key.size() == 1 && count > 1) {
            return alias + "." + key.getFirst() + " in (" + String.join(",", Collections.nCopies(count, "?")) + ")";
        }
        String one = key.stream().map(column -> alias + "." + column + "=?").collect(Collectors.joining(" and "));
        return count == 1 ? one : "(" + String.join(" or ", Collections.nCopies(count, one)) + ")";
    }

    @SuppressWarnings("unchecked") // the key's mapping has produced the values
    private void bind(PreparedStatement statement, List<Part> selected) throws SQLException {
        int position = 1;
        for (Part part : selected) {
            for (Result row : part.rows.values()) {
                for (int i = 0; i < row.key.size(); i++) {
                    ((ValueBinder<@Nullable Object>) part.keyTypes.get(i).getJdbcValueBinder())
                            .bind(statement, row.key.get(i), position++, session);
                }
            }
        }
    }

    private void read(ResultSet rows, List<Part> selected) {
        int position = 1;
        for (Part part : selected) {
            List<@Nullable Object> key = new ArrayList<>();
            for (JdbcMapping type : part.keyTypes) {
                key.add(extract(rows, position++, type));
            }
            if (key.stream().anyMatch(Objects::nonNull)) {
                Map<SelectableMapping, @Nullable Object> values = new HashMap<>();
                for (int i = 0; i < part.table.columns().size(); i++) {
                    SelectableMapping column = part.table.columns().get(i);
                    values.put(column, extract(rows, position + i, column.getJdbcMapping()));
                }
                Result result = part.rows.get(normalize(key));
                if (result == null) {
                    part.rows.values().forEach(each -> each.mayLackRows = true);
                } else {
                    result.rows.add(values);
                }
            }
            position += part.table.columns().size();
        }
    }

    private @Nullable Object extract(ResultSet rows, int position, JdbcMapping type) {
        try {
            return type.getJdbcValueExtractor().extract(rows, position, session);
        } catch (SQLException | RuntimeException _) {
            return StoredPart.Row.UNREADABLE;
        }
    }
}
