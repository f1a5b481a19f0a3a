package io.concordcache.spring.cache;

import io.concordcache.jcache.ConcordCacheManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.core.Ordered;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Binds a {@link TransactionScope} to each thread-bound transaction; loaded only if {@link TransactionTracker#ARE_PRESENT}. Thread-safe. */
final class SpringTransactions implements TransactionTracker {
    private final ConcordCacheManager manager;
    private final Supplier<CacheErrorHandler> errorHandler;

    private SpringTransactions(ConcordCacheManager manager, Supplier<CacheErrorHandler> errorHandler) {
        this.manager = manager;
        this.errorHandler = errorHandler;
    }

    static TransactionTracker create(ConcordCacheManager manager, Supplier<CacheErrorHandler> errorHandler) {
        return new SpringTransactions(manager, errorHandler);
    }

    /**
     * If the bean is a transaction manager, registers an action that runs at the start of each transaction, before any
     * query.
     */
    static void onBegin(Object bean, Runnable action) {
        if (bean instanceof AbstractPlatformTransactionManager transactions) {
            // The application may have set an immutable collection.
            List<TransactionExecutionListener> listeners =
                    new ArrayList<>(transactions.getTransactionExecutionListeners());
            listeners.add(new TransactionExecutionListener() {
                @Override
                public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                    if (failure == null) {
                        action.run();
                    }
                }
            });
            transactions.setTransactionExecutionListeners(listeners);
        }
    }

    @Override
    public void begun() {
        Completion completion = completion();
        if (completion != null) {
            completion.isOwnedBySpring = true;
        }
    }

    @Override
    public @Nullable TransactionScope current() {
        Completion completion = completion();
        return completion == null || completion.scope.hasEnded() ? null : completion.scope;
    }

    private @Nullable Completion completion() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return null;
        }
        if (TransactionSynchronizationManager.getResource(this) instanceof Completion bound) {
            if (bound.isOwnedBySpring || !bound.scope.hasEnded()) {
                return bound;
            }
            bound.unbind(); // of an earlier transaction, which ended on another thread
        }
        Completion completion = new Completion(new TransactionScope(manager.mark(), errorHandler));
        TransactionSynchronizationManager.registerSynchronization(completion);
        completion.resume();
        return completion;
    }

    /** Runs first, so that the application's callbacks find the caches updated. */
    private final class Completion implements TransactionSynchronization {
        private final TransactionScope scope;
        private @Nullable RuntimeException failure;

        /** If Spring has only joined a JTA transaction, its {@code afterCommit} comes before the commit. */
        private boolean isOwnedBySpring;

        Completion(TransactionScope scope) {
            this.scope = scope;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            unbind();
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(SpringTransactions.this, this);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            scope.partlyRolledBack();
        }

        /** A callback that throws skips those behind it, so the last one does. */
        @Override
        public void beforeCompletion() {
            if (!isOwnedBySpring) {
                unbind();
            } else if (scope.hasChanges()) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        if (failure != null) {
                            throw failure;
                        }
                    }
                });
            }
        }

        @Override
        public void afterCommit() {
            if (isOwnedBySpring) {
                failure = scope.complete(true);
            }
        }

        /** With a JTA transaction that Spring did not begin, or that timed out, this may come on another thread. */
        @Override
        public void afterCompletion(int status) {
            unbind();
            var unused = scope.complete(status == STATUS_COMMITTED); // the scope has logged it
        }

        private void unbind() {
            if (equals(TransactionSynchronizationManager.getResource(SpringTransactions.this))) {
                TransactionSynchronizationManager.unbindResource(SpringTransactions.this);
            }
        }
    }
}
