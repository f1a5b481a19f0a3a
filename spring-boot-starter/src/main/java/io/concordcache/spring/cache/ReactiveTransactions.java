package io.concordcache.spring.cache;

import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.TransactionCoordinator;
import io.concordcache.transactions.UnboundTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Binds a {@link CacheTransaction} to each transaction in a subscriber's context. Spring's listeners do not learn of that context, so what they report
 * applies to all transactions. Loaded only with Reactor and Spring's transaction support. Thread-safe; does not block an event loop.
 */
final class ReactiveTransactions {
    private final TransactionCoordinator coordinator;
    private final UnboundTransactions all;

    ReactiveTransactions(TransactionCoordinator coordinator) {
        this.coordinator = coordinator;
        this.all = coordinator.unbound();
    }

    void observe(ConfigurableTransactionManager manager) {
        // The application may have set an immutable collection.
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                if (failure == null) {
                    all.afterBegin(transaction, coordinator.mark());
                }
            }

            @Override
            public void beforeRollback(TransactionExecution transaction) {
                if (transaction.isNested() || transaction.isRollbackOnly()) {
                    all.beforeSilentRollback();
                }
            }

            @Override
            public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                all.afterEnd(transaction);
            }

            @Override
            public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
                all.afterEnd(transaction);
            }
        });
        manager.setTransactionExecutionListeners(listeners);
    }

    Subscribers newCall() {
        return new Subscribers();
    }

    private @Nullable Completion completionOf(ContextView subscriber) {
        TransactionContext context = subscriber
                .<TransactionContext>getOrEmpty(TransactionContext.class)
                .orElse(null);
        if (context == null) {
            return null;
        }
        synchronized (context) { // the publishers of one transaction may run in parallel
            Set<TransactionSynchronization> registered = context.getSynchronizations();
            if (registered == null || !context.isActualTransactionActive()) {
                return null;
            }
            for (TransactionSynchronization each : registered) {
                if (each instanceof Completion known && known.belongsTo(coordinator)) {
                    return known;
                }
            }
            Completion completion = new Completion(
                    context.isCurrentTransactionReadOnly()
                            ? CacheTransaction.Mode.READ_ONLY
                            : CacheTransaction.Mode.READ_WRITE);
            registered.add(completion);
            return completion;
        }
    }

    /** The subscribers of one call's result. */
    final class Subscribers {
        private final long rollbacksBefore = all.silentRollbacks();
        private volatile List<CacheTransaction> transactions = List.of();

        /** Returns the end of the subscriber's transaction; null if it has none. */
        @Nullable
        Completion add(ContextView subscriber) {
            Completion completion = completionOf(subscriber);
            if (completion != null) {
                remember(completion.scope);
            }
            return completion;
        }

        private synchronized void remember(CacheTransaction scope) {
            transactions = Stream.concat(transactions.stream(), Stream.of(scope))
                    .distinct()
                    .limit(2)
                    .toList();
        }

        /** Returns their transactions, but at most two. */
        List<CacheTransaction> transactions() {
            return transactions;
        }

        /** Returns whether the result may reflect writes that have been rolled back. */
        boolean mayBeRolledBack() {
            return all.silentRollbacks() != rollbacksBefore;
        }
    }

    /** Releases the locks of a call. */
    interface Release {
        /** Leaves them to expire if the database may still commit. */
        CompletableFuture<Void> start(boolean isInDoubt);
    }

    /** The end of one transaction, which waits for its unlocks and stored results. */
    final class Completion implements TransactionSynchronization {
        private final long rollbacksBefore = all.silentRollbacks();
        private final CacheTransaction scope;
        private final List<Release> releases = new ArrayList<>();
        private boolean hasEnded;

        private Completion(CacheTransaction.Mode mode) {
            this.scope = coordinator.begin(mode, null, all.oldestStart().orElseGet(coordinator::mark));
            scope.watchWrites(() -> true); // R2DBC does not tell whether a read-only connection refuses them
        }

        private boolean belongsTo(TransactionCoordinator application) {
            return coordinator.equals(application);
        }

        /** Returns false if the transaction has ended. */
        synchronized boolean register(Release release) {
            return !hasEnded && releases.add(release);
        }

        private synchronized List<Release> end() {
            hasEnded = true;
            return List.copyOf(releases);
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            boolean isCommitted = status == STATUS_COMMITTED && all.silentRollbacks() == rollbacksBefore;
            List<CompletableFuture<?>> steps = new ArrayList<>();
            end().forEach(release -> steps.add(release.start(status == STATUS_UNKNOWN)));
            steps.add(CompletableFuture.<@Nullable RuntimeException>supplyAsync(
                    () -> scope.complete(isCommitted),
                    scope.isEmpty() ? Runnable::run : EventLoops.offloadingTo(Thread::startVirtualThread)));
            return Mono.fromFuture(CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)), true)
                    .onErrorComplete(); // the failure of an unlock has been logged
        }
    }
}
