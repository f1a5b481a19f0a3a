package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryInput;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.StatementListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** Tells the verifier when each statement begins and ends. Thread-safe. */
public final class StatementTracker implements StatementListener {
    private final StatementListener next;
    private final HitVerifier verifier;

    public StatementTracker(StatementListener next, HitVerifier verifier) {
        this.next = next;
        this.verifier = verifier;
    }

    @Override
    public Runnable beforeMutation(SharedSessionContractImplementor session, Mutation mutation) {
        return next.beforeMutation(session, mutation);
    }

    @Override
    public void onMutationPlanned(SharedSessionContractImplementor session, Mutation mutation) {
        next.onMutationPlanned(session, mutation);
    }

    @Override
    public Runnable beforeStatement(
            ExecutionContext execution, JdbcOperationQuery statement, @Nullable JdbcParameterBindings parameters) {
        Runnable endNext = next.beforeStatement(execution, statement, parameters);
        Runnable end = SessionSamples.of(execution.getSession()).begin(statement, execution.getQueryOptions());
        return () -> {
            end.run();
            endNext.run();
        };
    }

    @Override
    public Runnable beforeCall(SharedSessionContractImplementor session, JdbcOperationQuery call) {
        return next.beforeCall(session, call);
    }

    @Override
    public boolean admitsWithoutHint(
            ExecutionContext execution, JdbcOperationQuery select, JdbcParameterBindings parameters) {
        // The load that replaces a sampled hit must read the database.
        return !(SessionSamples.of(execution.getSession()).hasJustSampled()
                        && GeneratedSelect.isLoader(select, execution))
                && next.admitsWithoutHint(execution, select, parameters);
    }

    @Override
    public void onCacheableQuery(ExecutionContext execution, QueryInput input) {
        next.onCacheableQuery(execution, input);
    }

    @Override
    public void onMutableColumn(ExecutionContext execution, @Nullable JdbcMapping type, Object value) {
        next.onMutableColumn(execution, type, value);
    }

    @Override
    public void onFailure(SharedSessionContractImplementor session, RuntimeException failure) {
        next.onFailure(session, failure);
    }

    @Override
    public void onCursorOpened(
            ExecutionContext execution, JdbcOperationQuery query, @Nullable JdbcParameterBindings parameters) {
        next.onCursorOpened(execution, query, parameters);
    }

    @Override
    public void onResult(
            ExecutionContext execution,
            JdbcOperationQuery statement,
            @Nullable JdbcParameterBindings parameters,
            @Nullable Object result) {
        next.onResult(execution, statement, parameters, result);
        verifier.afterStatement(execution, result);
    }
}
