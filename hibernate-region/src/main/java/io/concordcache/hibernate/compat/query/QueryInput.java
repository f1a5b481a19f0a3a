package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.util.List;
import java.util.Objects;
import org.hibernate.LockMode;
import org.hibernate.query.spi.Limit;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/**
 * What the database receives for one execution of a query, and how Hibernate stores its rows. Hibernate's own {@code QueryKey} has the application's
 * arguments instead, and lacks their positions, the values of filter resolvers, and some limits.
 *
 * @param limits the first row and the number of rows that the dialect adds to the SQL, or -1; then the same for the JDBC driver
 * @param hints the lock mode and the hints that the dialect adds to the SQL. The comment is omitted, because it changes no row
 * @param layout the hash of a {@link RowLayout}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record QueryInput(String sql, List<ParameterRecorder.Call> parameters, int[] limits, String hints, long layout) {
    /**
     * Returns null if only the driver can tell what a parameter is, or if the query locks rows, which its SQL need not show yet.
     *
     * @param transformer turns a row into an element of the result
     * @param resultType the requested type of those elements
     */
    public static @Nullable QueryInput of(
            JdbcOperationQuery select,
            JdbcParameterBindings bindings,
            ExecutionContext execution,
            @Nullable Object transformer,
            @Nullable Class<?> resultType) {
        List<ParameterRecorder.Call> parameters = ParameterRecorder.record(select, bindings, execution);
        QueryOptions options = execution.getQueryOptions();
        LockMode lock = lockOf(options);
        if (parameters == null || lock.greaterThan(LockMode.OPTIMISTIC_FORCE_INCREMENT)) {
            return null;
        }
        Limit limit = Objects.requireNonNullElse(options.getLimit(), Limit.NONE);
        int[] limits = {
            Objects.requireNonNullElse(limit.getFirstRow(), -1),
            Objects.requireNonNullElse(limit.getMaxRows(), -1),
            (Integer) Coupling.ROWS_TO_SKIP.get(select),
            (Integer) Coupling.MAX_ROWS.get(select)
        };
        long layout = GeneratedSelect.layoutOf(select).hashWith(options, transformer, resultType);
        return new QueryInput(select.getSqlString(), parameters, limits, hintsOf(options, lock), layout);
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    public static LockMode lockOf(QueryOptions options) {
        return options.getLockOptions() == null
                ? LockMode.NONE
                : options.getLockOptions().getLockMode();
    }

    private static String hintsOf(QueryOptions options, LockMode lock) {
        List<String> hints = options.getDatabaseHints();
        return hints == null || hints.isEmpty() ? lock.name() : lock.name() + hints;
    }
}
