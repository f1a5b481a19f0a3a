package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.spi.ReadMark;
import io.concordcache.spring.compat.BoundConnection;
import io.concordcache.spring.compat.GuardReport;
import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.spring.compat.TransactionNames;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.DatabaseFailures;
import io.concordcache.transactions.TransactionCoordinator;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Binds a {@link CacheTransaction} to each thread-bound transaction. Loaded only with Spring's transaction support. Thread-safe. */
final class SpringTransactions {
    private final TransactionCoordinator coordinator;
    private final GuardReport guards;
    private final @Nullable ReplicaReads replicas;
    private final TransactionAttributeSource attributes = new AnnotationTransactionAttributeSource(false);

    /** The start of the first transaction of each persistence context, by its resource holder. Open-in-view keeps one for a whole request. */
    private final Map<Object, ReadMark> contextMarks = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, ReadMark>build()
            .asMap();

    /** The failed commits with an unknown status. Spring passes their exceptions to listeners only after the completion. */
    private final Map<TransactionExecution, CacheTransaction> undecided = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<TransactionExecution, CacheTransaction>build()
            .asMap();

    SpringTransactions(TransactionCoordinator coordinator, ReplicaSettings settings, GuardReport guards) {
        this.guards = guards;
        this.coordinator = coordinator;
        this.replicas = SpringCheck.HAS_JDBC && !settings.lag().isZero() ? new ReplicaReads(settings) : null;
    }

    @Nullable
    ReplicaReads replicas() {
        return replicas;
    }

    boolean beginsTransaction(Method method, Class<?> targetClass) {
        TransactionDefinition definition = attributes.getTransactionAttribute(method, targetClass);
        return definition != null
                && !definition.isReadOnly()
                && Set.of(
                                TransactionDefinition.PROPAGATION_REQUIRED,
                                TransactionDefinition.PROPAGATION_REQUIRES_NEW,
                                TransactionDefinition.PROPAGATION_NESTED)
                        .contains(definition.getPropagationBehavior());
    }

    boolean suspendsTransaction(Method method, Class<?> targetClass) {
        TransactionDefinition definition = attributes.getTransactionAttribute(method, targetClass);
        return definition != null
                && (definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        || definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
                && !TransactionNames.isOf(
                        method, targetClass, TransactionSynchronizationManager.getCurrentTransactionName());
    }

    /** If the bean is a transaction manager, joins each of its transactions before any query. */
    void observe(Object bean) {
        if (bean instanceof AbstractPlatformTransactionManager transactions) {
            // The application may have set an immutable collection.
            List<TransactionExecutionListener> listeners =
                    new ArrayList<>(transactions.getTransactionExecutionListeners());
            listeners.add(new TransactionExecutionListener() {
                @Override
                public void beforeCommit(TransactionExecution transaction) {
                    if (transaction.isNewTransaction()
                            && TransactionSynchronizationManager.getResource(SpringTransactions.this)
                                    instanceof Completion bound) {
                        bound.beginCommit(transaction);
                    }
                }

                @Override
                public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                    if (failure != null) {
                        decide(transaction, DatabaseFailures.isRefusal(failure));
                    }
                }

                @Override
                public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
                    if (failure != null) {
                        decide(transaction, false); // it hides the exception of the commit
                    }
                }

                @Override
                public void beforeRollback(TransactionExecution transaction) {
                    Completion bound =
                            (Completion) TransactionSynchronizationManager.getResource(SpringTransactions.this);
                    if (bound != null) {
                        bound.isEndingNested = transaction.isNested();
                    }
                    if (transaction instanceof AbstractTransactionStatus status
                            && status.isLocalRollbackOnly()
                            && (!status.isReadOnly() || (bound != null && bound.mayHaveWritten()))) {
                        coordinator.afterSilentRollback();
                    }
                }

                @Override
                public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                    if (failure == null) {
                        Completion completion = completion(transaction.isNewTransaction());
                        Object holder = bean instanceof ResourceTransactionManager resources
                                ? TransactionSynchronizationManager.getResource(resources.getResourceFactory())
                                : null;
                        if (completion != null && transaction.isNewTransaction()) {
                            completion.holder = holder;
                        }
                        markPersistenceContext(bean);
                        if (replicas != null) {
                            replicas.afterBegin(holder);
                        }
                    }
                }
            });
            transactions.setTransactionExecutionListeners(listeners);
        } else if (bean instanceof AbstractReactiveTransactionManager transactions) {
            new ReactiveTransactions(coordinator).observe(transactions);
        } else if (bean instanceof ReactiveTransactionManager) {
            guards.add(
                    "Cache annotations do not follow the reactive transactions of "
                            + bean.getClass().getName()
                            + ", so they can cache uncommitted or old values. Extend AbstractReactiveTransactionManager, or put and evict after such a transaction completes");
        } else if (bean instanceof PlatformTransactionManager) {
            guards.add(
                    "Concord does not see the transactions of "
                            + bean.getClass().getName()
                            + " begin, so a load from an old snapshot can overwrite an eviction, unless it delegates to a bean that extends AbstractPlatformTransactionManager");
        }
    }

    private void decide(TransactionExecution transaction, boolean isRefused) {
        CacheTransaction scope = undecided.remove(transaction);
        if (scope != null) {
            if (!isRefused) {
                coordinator.afterUnknownOutcome(scope);
            }
            var _ = scope.complete(false);
        }
    }

    private void markPersistenceContext(Object manager) {
        if (manager instanceof ResourceTransactionManager resources
                && !(resources.getResourceFactory() instanceof DataSource)) {
            Object holder = TransactionSynchronizationManager.getResource(resources.getResourceFactory());
            if (holder != null) {
                contextMarks.computeIfAbsent(holder, first -> coordinator.mark());
            }
        }
    }

    /** Returns the mark of the oldest persistence context of the calling thread, or null. */
    @Nullable
    ReadMark persistenceContextMark() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .map(contextMarks::get)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(ReadMark::nanos))
                .orElse(null);
    }

    @Nullable
    CacheTransaction current() {
        Completion completion = completion(false);
        return completion == null || completion.scope.hasEnded() ? null : completion.scope;
    }

    private @Nullable Completion completion(boolean isOwnedBySpring) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return null;
        }
        if (TransactionSynchronizationManager.getResource(this) instanceof Completion bound) {
            if (bound.isOwnedBySpring || !bound.scope.hasEnded()) {
                bound.isOwnedBySpring |= isOwnedBySpring;
                return bound;
            }
            bound.unbind(); // of an earlier transaction, which ended on another thread
        }
        // A transaction that Spring has only joined may have written, whatever this part of it declares.
        Completion completion = new Completion(
                isOwnedBySpring && TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                        ? CacheTransaction.Mode.READ_ONLY
                        : CacheTransaction.Mode.READ_WRITE);
        completion.isOwnedBySpring = isOwnedBySpring;
        TransactionSynchronizationManager.registerSynchronization(completion);
        completion.resume();
        return completion;
    }

    /** Runs first, so that the application's callbacks find the caches updated. */
    private final class Completion implements TransactionSynchronization {
        private final CacheTransaction scope;
        private final CacheTransaction.Mode mode;
        private final Map<Object, Long> savepoints = new HashMap<>();
        private @Nullable RuntimeException failure;

        /** If Spring has only joined a JTA transaction, its {@code afterCommit} comes before the commit. */
        private boolean isOwnedBySpring;

        /** Spring's resource for the connection or persistence context; null with JTA. */
        private @Nullable Object holder;

        private boolean isEndingNested;
        private volatile boolean mayHaveWritten;

        /** Whether the database rolls back although the commit succeeds. */
        private boolean isAborted;

        private @Nullable CommitConnections connections;

        /** Null unless Spring has begun to commit a read-write transaction. */
        private @Nullable TransactionExecution commit;

        Completion(CacheTransaction.Mode mode) {
            this.mode = mode;
            this.scope = coordinator.begin(mode, TransactionSynchronizationManager.getCurrentTransactionName());
            mayHaveWritten = mode == CacheTransaction.Mode.READ_WRITE;
            scope.watchWrites(this::mayHaveWritten);
        }

        /** Many databases let a read-only transaction write. Only its own thread can inspect its connections. */
        boolean mayHaveWritten() {
            if (!mayHaveWritten && equals(TransactionSynchronizationManager.getResource(SpringTransactions.this))) {
                mayHaveWritten = !SpringCheck.HAS_JDBC || BoundConnection.mayHaveWritten(holder);
            }
            return mayHaveWritten;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            coordinator.beforeSuspension(scope);
            unbind();
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(SpringTransactions.this, this);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            scope.rollBackTo(savepoints.getOrDefault(savepoint, 0L));
            if (!isEndingNested && mayHaveWritten()) {
                coordinator.afterSilentRollback(); // by the application itself, so no exception follows
            }
            isEndingNested = false;
        }

        @Override
        public void savepoint(Object savepoint) {
            savepoints.put(savepoint, scope.sequence());
        }

        @Override
        public void beforeCommit(boolean isReadOnly) {
            if (!isReadOnly) {
                coordinator.beforeCommit(scope);
            }
        }

        /** A callback that throws skips those behind it, so the last one does. */
        @Override
        public void beforeCompletion() {
            if (replicas != null) {
                replicas.beforeCompletion(holder);
            }
            if (SpringCheck.HAS_JDBC
                    && mode == CacheTransaction.Mode.READ_WRITE
                    && (!scope.isEmpty() || InvocationScope.current() != null)) {
                connections = new CommitConnections();
                isAborted = connections.isAborted();
            }
            if (!isOwnedBySpring) {
                unbind();
            } else if (!scope.isEmpty()) {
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

        void beginCommit(TransactionExecution transaction) {
            commit = mode == CacheTransaction.Mode.READ_WRITE ? transaction : null;
            if (connections != null) {
                connections.dropClosed();
            }
        }

        /** Spring reports a commit as rolled back if it has translated its exception, and does not show that exception. */
        private boolean isInDoubt(int status) {
            return isOwnedBySpring
                    ? status != STATUS_COMMITTED && commit != null && connections != null && connections.isLost()
                    : status == STATUS_UNKNOWN;
        }

        @Override
        public void afterCommit() {
            if (isAborted) {
                coordinator.afterSilentRollback();
            }
            if (isOwnedBySpring) {
                failure = scope.complete(!isAborted);
            }
        }

        /** With a JTA transaction that Spring did not begin, or that timed out, this may come on another thread. */
        @Override
        public void afterCompletion(int status) {
            unbind();
            if (status != STATUS_COMMITTED && isOwnedBySpring && mode == CacheTransaction.Mode.READ_WRITE) {
                coordinator.afterRollback(scope);
            }
            if (isInDoubt(status)) {
                coordinator.afterUnknownOutcome(scope);
            } else if (status == STATUS_UNKNOWN && commit != null) {
                undecided.put(commit, scope);
                return;
            }
            var _ = scope.complete(status == STATUS_COMMITTED && !isAborted); // the scope has logged it
        }

        private void unbind() {
            if (equals(TransactionSynchronizationManager.getResource(SpringTransactions.this))) {
                TransactionSynchronizationManager.unbindResource(SpringTransactions.this);
            }
        }
    }
}
