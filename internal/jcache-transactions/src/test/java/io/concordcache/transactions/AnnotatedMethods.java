package io.concordcache.transactions;

import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A bean with one framework's annotations, on the cache {@code prices}. Each method runs its last argument. */
public interface AnnotatedMethods {
    Object get(Object key, Supplier<Object> body);

    /** Runs once for concurrent callers. */
    Object getOnce(Object key, Supplier<Object> body);

    CompletableFuture<Object> getOnceLater(Object key, Supplier<CompletableFuture<Object>> body);

    /** Uses the cache {@code refreshed}. */
    Object getRefreshed(Object key, Supplier<Object> body);

    Object getRefreshedOnce(Object key, Supplier<Object> body);

    Object put(Object key, Object value, Runnable body);

    void evict(Object key, Runnable body);

    void evictEarly(Object key, Runnable body);

    /** Has {@code noEvictFor = SecurityException.class}. */
    void evictUnlessForbidden(Object key, Runnable body);

    CompletableFuture<Object> evictLater(Object key, Supplier<CompletableFuture<Object>> body);

    void clear(Runnable body);

    Object transactionalPut(Object key, Object value, Runnable body);

    void transactionalEvict(Object key, Runnable body);

    void transactionalEvictEarly(Object key, Runnable body);

    void transactionalClear(Runnable body);

    void transactionalClearEarly(Runnable body);

    void newTransaction(Runnable body);

    void setRollbackOnly();

    /** Runs the action as the database commit of the current transaction: after all callbacks that precede it, and before all others. */
    void atCommit(Runnable action);

    /** Makes the database answer the commit of the current transaction with this exception. */
    void failCommit(SQLException failure);
}
