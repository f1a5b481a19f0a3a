package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.LoaderContents;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.StatementListener;
import org.hibernate.query.spi.DomainQueryExecutionContext;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.results.spi.ResultsConsumer;
import org.hibernate.sql.results.spi.SingleResultConsumer;
import org.jspecify.annotations.Nullable;

/** Sends a select through the query cache although Hibernate has no hint for it: the count of a cacheable query, and what the listener admits. */
final class ImpliedHints {
    private static final int EXECUTION = 2;

    /** Hibernate's own consumer of a count refuses the query cache. */
    private static final ResultsConsumer<?, ?> CACHEABLE_COUNT = new SingleResultConsumer<>() {
        @Override
        public boolean canResultsBeCached() {
            return true;
        }
    };

    private ImpliedHints() {}

    /** Replaces the arguments of a call to the executor of selects, and returns whether the select then uses the query cache. */
    static boolean apply(Proxies.Invocation call, StatementListener listener) {
        Object[] arguments = call.arguments();
        if (arguments == null
                || !(arguments[EXECUTION] instanceof ExecutionContext execution)
                || !execution
                        .getSession()
                        .getFactory()
                        .getSessionFactoryOptions()
                        .isQueryCacheEnabled()) {
            return false;
        }
        if (Boolean.TRUE.equals(execution.getQueryOptions().isResultCachingEnabled())) {
            return true;
        }
        int last = arguments.length - 1;
        QueryOptions counted = arguments[last] instanceof SingleResultConsumer<?> ? countedQuery(execution) : null;
        if (counted == null && !returnsList(call, arguments[last])) {
            return false;
        }
        QueryOptions options = counted != null ? counted : execution.getQueryOptions();
        Boolean hint = options.isResultCachingEnabled();
        if (!(hint != null
                ? hint
                : listener.admitsWithoutHint(
                        execution, (JdbcOperationQuery) arguments[0], (JdbcParameterBindings) arguments[1]))) {
            return false;
        }
        // The options of a loader say to ignore the cache, whatever the session's mode is.
        arguments[EXECUTION] = CacheableExecution.isOfQuery(execution)
                ? new CacheableExecution(execution, options.getCacheMode(), options.getResultCacheRegionName())
                : new CacheableExecution(execution, null, LoaderContents.REGION);
        if (counted != null) {
            arguments[last] = CACHEABLE_COUNT;
        }
        return true;
    }

    private static boolean returnsList(Proxies.Invocation call, @Nullable Object lastArgument) {
        return lastArgument instanceof ResultsConsumer<?, ?> consumer
                ? consumer.canResultsBeCached()
                : call.method().getName().equals("list");
    }

    /** Returns the options of the query whose results are counted, which Hibernate hides from the count. Null for another select. */
    private static @Nullable QueryOptions countedQuery(ExecutionContext execution) {
        Object count = CacheableExecution.isOfQuery(execution) ? Coupling.QUERY_OF_EXECUTION.get(execution) : null;
        return count != null
                        && Coupling.COUNTED_QUERY.isMemberOf(count)
                        && Coupling.COUNTED_QUERY.get(count) instanceof DomainQueryExecutionContext query
                ? query.getQueryOptions()
                : null;
    }
}
