package io.concordcache.spring.cache;

import io.concordcache.jcache.ConcordCacheManager;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.util.ClassUtils;

/** The transaction of the calling thread, as the caches of one manager see it. */
interface TransactionTracker {
    /** Whether Spring's transaction support is on the class path. */
    boolean ARE_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionExecutionListener", TransactionTracker.class.getClassLoader());

    /** Returns the application's transactions. The error handler receives failures after a commit. */
    static TransactionTracker of(ConcordCacheManager manager, Supplier<CacheErrorHandler> errorHandler) {
        return ARE_PRESENT ? SpringTransactions.create(manager, errorHandler) : () -> null;
    }

    /** Null outside of a transaction, and after its commit or rollback. Does not block. */
    @Nullable
    TransactionScope current();

    /** Spring has just begun a transaction on the calling thread. */
    default void begun() {}
}
