package io.concordcache.spring.transactions;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Spring's reactive transactions, without a database. */
@SuppressWarnings("serial")
final class ReactiveManager extends AbstractReactiveTransactionManager {
    /** Whether the next commit gets no answer. */
    final AtomicBoolean losesAnswer = new AtomicBoolean();

    @Override
    protected Object doGetTransaction(TransactionSynchronizationManager synchronizations) {
        return synchronizations.isActualTransactionActive();
    }

    @Override
    protected boolean isExistingTransaction(Object isActive) {
        return (Boolean) isActive;
    }

    @Override
    protected Mono<Void> doBegin(
            TransactionSynchronizationManager synchronizations, Object transaction, TransactionDefinition definition) {
        return Mono.empty();
    }

    @Override
    protected Mono<Void> doCommit(
            TransactionSynchronizationManager synchronizations, GenericReactiveTransaction status) {
        return losesAnswer.getAndSet(false) ? Mono.error(new TransactionSystemException("no answer")) : Mono.empty();
    }

    @Override
    protected Mono<Void> doRollback(
            TransactionSynchronizationManager synchronizations, GenericReactiveTransaction status) {
        return Mono.empty();
    }
}
