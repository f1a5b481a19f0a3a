package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.onAnotherThread;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions that Spring joins and does not end, as those of a Jakarta EE container. */
class JoinedTransactionTest {
    /**
     * Always joins an external transaction, and defers the callbacks to its completion as Spring's JTA manager does.
     */
    @SuppressWarnings("serial")
    static final class Joining extends AbstractPlatformTransactionManager {
        private final List<TransactionSynchronization> callbacks = new ArrayList<>();

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return true;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void registerAfterCompletionWithExistingTransaction(
                Object transaction, List<TransactionSynchronization> synchronizations) {
            callbacks.addAll(synchronizations);
        }

        void endOnAnotherThread(int status) {
            onAnotherThread(() -> {
                TransactionSynchronizationUtils.invokeAfterCompletion(callbacks, status);
                return status;
            });
            callbacks.clear();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Container {
        @Bean
        Joining transactionManager() {
            Joining manager = new Joining();
            manager.setTransactionExecutionListeners(List.of()); // immutable
            return manager;
        }
    }

    @Test
    void aPutWaitsForTheOuterTransactionToComplete() {
        try (Application application = new Application(List.of(), Container.class)) {
            Joining transactions = application.bean(Joining.class);
            Cache cache = application.cache("values");
            for (int status : List.of(
                    TransactionSynchronization.STATUS_ROLLED_BACK, TransactionSynchronization.STATUS_COMMITTED)) {
                String key = newKey();
                new TransactionTemplate(transactions)
                        .executeWithoutResult(joined -> application.put(Style.VALUE, key, "new"));
                assertThat(cache.get(key)).isNull();

                transactions.endOnAnotherThread(status);

                assertThat(cache.get(key, String.class))
                        .isEqualTo(status == TransactionSynchronization.STATUS_COMMITTED ? "new" : null);
            }
        }
    }
}
