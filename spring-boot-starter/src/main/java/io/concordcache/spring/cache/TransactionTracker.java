package io.concordcache.spring.cache;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.spi.ReadMark;
import io.concordcache.spring.compat.AnnotationPuts;
import io.concordcache.spring.compat.GuardReport;
import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.PersistenceContexts;
import io.concordcache.transactions.SourceLag;
import io.concordcache.transactions.TransactionCoordinator;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.core.env.Environment;

/** The transactions of one application, as its caches see them. Works without Spring's transaction support too. Thread-safe. */
final class TransactionTracker {
    private static final String DIRECT_PUTS = "concord.annotations.direct-puts";
    static final String NORMALIZED_KEYS = "concord.annotations.normalized-keys";

    private final TransactionCoordinator coordinator =
            new TransactionCoordinator(SpringCheck.HAS_JPA ? new BoundEntityManagers() : PersistenceContexts.UNKNOWN);
    private final @Nullable SpringTransactions spring;
    private final @Nullable ReplicaReads replicas;
    private final ErrorPolicy errors;
    private final GuardReport guards;
    private final boolean guardsDirectPuts;
    private final List<String> cachesWithNormalizedKeys;
    private volatile boolean ignoresDeclarations;

    /**
     * @param errorHandler receives failures after a commit
     * @throws ConfigurationException if a property has an unknown value
     */
    TransactionTracker(Environment environment, Supplier<CacheErrorHandler> errorHandler, GuardReport guards) {
        this.errors = ErrorPolicy.of(environment).with(errorHandler);
        this.guards = guards;
        ReplicaSettings settings = ReplicaSettings.of(environment);
        spring = SpringCheck.HAS_TRANSACTIONS ? new SpringTransactions(coordinator, settings, guards) : null;
        replicas = spring == null ? null : spring.replicas();
        String choice = environment.getProperty(DIRECT_PUTS, "spring");
        guardsDirectPuts = switch (choice.strip().toLowerCase(Locale.ROOT)) {
            case "spring" -> false;
            case "guarded" -> true;
            default ->
                throw new ConfigurationException(
                        DIRECT_PUTS + " = '" + choice + "' is not valid; use spring or guarded");
        };
        cachesWithNormalizedKeys = Binder.get(environment)
                .bind(NORMALIZED_KEYS, Bindable.listOf(String.class))
                .orElse(List.of());
    }

    TransactionCoordinator coordinator() {
        return coordinator;
    }

    CacheErrorHandler errorHandler() {
        return errors.handler();
    }

    ErrorPolicy errors() {
        return errors;
    }

    /** Null outside of a transaction, and after its commit or rollback. */
    @Nullable
    CacheTransaction current() {
        return spring == null ? null : spring.current();
    }

    @Nullable
    ReadMark persistenceContextMark() {
        return spring == null ? null : spring.persistenceContextMark();
    }

    SourceLag lag() {
        return replicas == null ? SourceLag.NONE : replicas::watchLoad;
    }

    SourceLag asynchronousLag() {
        return replicas == null ? SourceLag.NONE : replicas::watchAsynchronousLoad;
    }

    /** Unlike the lag of a load, this assumes no reads that Concord cannot see. */
    SourceLag noticedLag(boolean isAsynchronous) {
        if (replicas == null) {
            return SourceLag.NONE;
        }
        return isAsynchronous ? replicas::watchAllThreads : replicas::watchThread;
    }

    /** See {@link ReplicaReads#expectLoads}. */
    void expectLoads() {
        if (replicas != null) {
            replicas.expectLoads();
        }
    }

    /** See {@link ReplicaSources#findPrimaries}. */
    void findPrimaries(ConfigurableBeanFactory beans) {
        if (replicas != null) {
            replicas.findPrimaries(beans);
        }
    }

    /** Ends the measurement of the replicas' lag. */
    void close() {
        if (replicas != null) {
            replicas.close();
        }
    }

    /** Follows the bean, if it is a transaction manager or a data source. */
    void observe(Object bean) {
        if (spring != null) {
            spring.observe(bean);
        }
        if (replicas != null) {
            replicas.observe(bean);
        }
    }

    /** Stops relying on {@code @Transactional}, because a woven method is cached even if its call bypasses the proxy that begins its transaction. */
    void ignoreDeclarations() {
        ignoresDeclarations = true;
    }

    /** Returns whether a call of the method outside a transaction begins one that may write. */
    boolean beginsTransaction(Method method, Class<?> targetClass) {
        return spring != null && !ignoresDeclarations && spring.beginsTransaction(method, targetClass);
    }

    /** Returns whether a call of the method is about to replace the current transaction with its own. */
    boolean suspendsTransaction(Method method, Class<?> targetClass) {
        return spring != null && !ignoresDeclarations && spring.suspendsTransaction(method, targetClass);
    }

    boolean guardsDirectPuts() {
        return guardsDirectPuts;
    }

    /** Returns whether the application passes the equal keys of this cache in only one form. */
    boolean hasNormalizedKeys(String cache) {
        return cachesWithNormalizedKeys.contains(cache) || cachesWithNormalizedKeys.contains("*");
    }

    /** Returns whether the caller's put is that of an annotation which has no {@link InvocationCacheView}. */
    boolean isAnnotationPut(String cache) {
        return AnnotationPuts.isMarked() || InvocationScope.isHandlingJsr107() || guards.isOtherInterceptorsPut(cache);
    }
}
