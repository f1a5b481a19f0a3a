package io.concordcache.hibernate.statement;

import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;

/** Is called on the thread that executes a statement. What a method returns runs after the statement, even if that fails. */
public interface StatementListener {
    /** Precedes the write of one entity, or of one collection or its element. */
    Runnable beforeMutation(SharedSessionContractImplementor session, Mutation mutation);

    /** Precedes an HQL, criteria or native statement. */
    Runnable beforeBulkStatement(SharedSessionContractImplementor session, JdbcOperationQuery statement);

    /** Precedes a query or a load. */
    Runnable beforeQuery(SharedSessionContractImplementor session, JdbcOperationQuery query);
}
