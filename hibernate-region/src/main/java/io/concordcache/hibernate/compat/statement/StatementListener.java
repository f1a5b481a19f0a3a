package io.concordcache.hibernate.compat.statement;

import io.concordcache.hibernate.compat.query.QueryInput;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** Is called on the thread that executes a statement. What a method returns runs after the statement, even if that fails. */
public interface StatementListener {
    /** Precedes the write of one entity, or of one collection or its element. */
    Runnable beforeMutation(SharedSessionContractImplementor session, Mutation mutation);

    /** As {@link #beforeMutation}, for a write that the current flush will execute later. */
    void onMutationPlanned(SharedSessionContractImplementor session, Mutation mutation);

    /** Precedes a load, or an HQL, criteria or native statement. */
    Runnable beforeStatement(
            ExecutionContext execution, JdbcOperationQuery statement, @Nullable JdbcParameterBindings parameters);

    /** Precedes a procedure call that declares query spaces, which is described as a native statement. */
    Runnable beforeCall(SharedSessionContractImplementor session, JdbcOperationQuery call);

    /**
     * Returns whether a select without a hint uses the query cache. Precedes {@link #beforeStatement}, whose options then have the hint.
     * It is not called if the query cache is off, or for a cursor.
     */
    boolean admitsWithoutHint(ExecutionContext execution, JdbcOperationQuery select, JdbcParameterBindings parameters);

    /** Precedes the lookup of a cacheable query, unless its input is unknown. */
    void onCacheableQuery(ExecutionContext execution, QueryInput input);

    /**
     * Receives a value that a query has read for the query cache, before the application can edit it.
     *
     * @param type null if it is unknown
     */
    void onMutableColumn(ExecutionContext execution, @Nullable JdbcMapping type, Object value);

    /** Follows a statement that has failed, and precedes what was returned for it. */
    void onFailure(SharedSessionContractImplementor session, RuntimeException failure);

    /** Follows a query whose rows Hibernate will read later. */
    void onCursorOpened(
            ExecutionContext execution, JdbcOperationQuery query, @Nullable JdbcParameterBindings parameters);

    /** Follows a statement that has succeeded, and what {@link #beforeStatement} has returned. */
    default void onResult(
            ExecutionContext execution,
            JdbcOperationQuery statement,
            @Nullable JdbcParameterBindings parameters,
            @Nullable Object result) {}
}
