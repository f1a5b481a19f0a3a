package io.concordcache.spring.transactions;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Lets a test act at the moment of the database commit. */
@SuppressWarnings("serial")
final class ObservedTransactionManager extends DataSourceTransactionManager {
    private record CommitAction(Runnable action) implements TransactionSynchronization {}

    ObservedTransactionManager() {
        super(new DriverManagerDataSource("jdbc:h2:mem:transaction-rules;DB_CLOSE_DELAY=-1"));
    }

    static void atCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new CommitAction(action));
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        super.doCommit(status);
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof CommitAction commit) {
                commit.action.run();
            }
        }
    }
}
