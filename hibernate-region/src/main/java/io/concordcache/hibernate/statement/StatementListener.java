package io.concordcache.hibernate.statement;

import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.model.MutationOperationGroup;
import org.jspecify.annotations.Nullable;

/** Is called on the thread that executes a statement. What a method returns runs after the statement, even if that fails. */
public interface StatementListener {
    /** Precedes the write of one entity, or of one collection or its element. The instance is null if Hibernate has none. */
    Runnable beforeMutation(
            SharedSessionContractImplementor session, MutationOperationGroup operations, @Nullable Object instance);

    /** Precedes an HQL, criteria or native statement. */
    Runnable beforeBulkStatement(SharedSessionContractImplementor session, JdbcOperationQuery statement);

    /** Precedes a query or a load. */
    Runnable beforeQuery(SharedSessionContractImplementor session, JdbcOperationQuery query);
}
