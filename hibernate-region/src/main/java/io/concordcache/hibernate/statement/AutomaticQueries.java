package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.marshal.ImmutableTypes;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.LockMode;
import org.hibernate.query.spi.Limit;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBinding;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** Sends HQL and criteria queries without a hint through the query cache, if that is safe and {@link QueryAdmission} expects hits. Thread-safe. */
final class AutomaticQueries {
    private final RegionContext context;
    private final QueryAdmission admission = new QueryAdmission();

    AutomaticQueries(RegionContext context) {
        this.context = context;
    }

    /** Precedes a select without a hint. One that does not recur costs only a hash. */
    boolean admits(ExecutionContext execution, JdbcOperationQuery select, JdbcParameterBindings parameters) {
        return isQuery(execution, select)
                && hasPlainValues(parameters)
                && admission.admits(select.getSqlString().hashCode(), hashOfArguments(execution, parameters))
                && requestsNoLock(execution.getQueryOptions())
                && isUnderstood(execution, select);
    }

    /** Follows any statement that has succeeded. */
    void onResult(
            ExecutionContext execution,
            JdbcOperationQuery select,
            @Nullable JdbcParameterBindings parameters,
            @Nullable Object result) {
        if (!isQuery(execution, select)) {
            return;
        }
        int statement = select.getSqlString().hashCode();
        if (result instanceof List<?> rows && rows.size() > CacheableExecution.MAX_ROWS) {
            if (parameters != null && hasPlainValues(parameters)) {
                admission.onTooLarge(statement, hashOfArguments(execution, parameters));
            }
        } else if (execution instanceof CacheableExecution admitted && !context.isTrial()) { // a trial serves no hit
            switch (admitted.outcome()) {
                case HIT -> admission.onHit(statement);
                case MISS -> admission.onMiss(statement);
                case BYPASSED -> {}
            }
        }
    }

    private static boolean isQuery(ExecutionContext execution, JdbcOperationQuery select) {
        return CacheableExecution.isOfQuery(execution) && GeneratedSelect.isGenerated(select);
    }

    /** A cached query binds its values twice, which a stream or the application's own type might notice. */
    private static boolean hasPlainValues(JdbcParameterBindings parameters) {
        for (JdbcParameterBinding each : parameters.getBindings()) {
            if (!isPlain(each.getBindValue())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(@Nullable Object value) {
        return value == null
                || ImmutableTypes.isLeaf(value)
                || value instanceof Date
                || value instanceof byte[]
                || (value instanceof Object[] elements
                        && Arrays.stream(elements).allMatch(AutomaticQueries::isPlain));
    }

    private static int hashOfArguments(ExecutionContext execution, JdbcParameterBindings parameters) {
        Limit limit = execution.getQueryOptions().getLimit();
        int hash = Objects.hashCode(execution.getSession().getTenantIdentifier());
        if (limit != null) {
            hash += QueryAdmission.termOf(limit.getFirstRowJpa()) + 31 * QueryAdmission.termOf(limit.getMaxRowsJpa());
        }
        for (JdbcParameterBinding each : parameters.getBindings()) { // which have no order
            hash += QueryAdmission.termOf(Arrays.deepHashCode(new Object[] {each.getBindValue()}));
        }
        return hash;
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has a lock mode for each alias
    private static boolean requestsNoLock(QueryOptions options) {
        return options.getLockOptions() == null || options.getLockOptions().findGreatestLockMode() == LockMode.NONE;
    }

    /** A query without a table, such as a health check, is meant to reach the database. */
    private boolean isUnderstood(ExecutionContext execution, JdbcOperationQuery select) {
        InputAnalysis analysis = context.database().inputs();
        if (analysis == null
                || GeneratedSelect.uncacheableValueOf(select) != null
                || BulkStatement.isWrite(select, execution.getSession())
                || !SelectPolicy.isPlainQuery(select, execution.getSession())
                || analysis.ofQuery(select.getSqlString()).unknown() != null) {
            return false;
        }
        Set<String> spaces = analysis.spacesOf(select);
        for (String space : spaces) {
            if (!context.automatic().queryTables().contains(SqlNames.normalize(space))) {
                return false;
            }
        }
        return !spaces.isEmpty();
    }
}
