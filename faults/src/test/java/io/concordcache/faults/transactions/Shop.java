package io.concordcache.faults.transactions;

import jakarta.persistence.EntityManager;

/**
 * The annotated methods of an application, whose bodies are in {@link Execution}. A delegating method has no transaction, and calls
 * {@link #update}. A {@code value} is for JSR-107, which puts an argument; the method brings it up to date.
 */
public interface Shop {
    Price price(int row);

    Price priceOnce(int row);

    Price priceInTransaction(int row);

    /** Computed from {@link #price}, and kept in a second cache. */
    String page(int row);

    Price put(int row, Price value);

    Price putResult(int row);

    Price putDelegating(int row, Price value);

    Price evict(int row);

    Price evictBefore(int row);

    Price evictDelegating(int row);

    Price clear(int row);

    Price clearBefore(int row);

    Price putWithPage(int row, Price value);

    Price evictWithPage(int row);

    Price clearWithPages(int row);

    /** Writes in a transaction, without a cache annotation. */
    Price update(Price value);

    void inTransaction(Runnable body);

    /** Reads without a cache, in the current transaction if there is one. */
    Price find(int row);

    /** That of the current transaction. */
    EntityManager entityManager();

    void setRollbackOnly();

    void afterCommit(Runnable callback);
}
