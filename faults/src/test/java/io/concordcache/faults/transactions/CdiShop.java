package io.concordcache.faults.transactions;

import io.concordcache.annotations.ComputeOnce;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.hibernate.SessionFactory;

/** The methods with the annotations of JSR-107 and JTA. A method may have only one cache annotation, so two caches take nested calls. */
@ApplicationScoped
@CacheDefaults(cacheName = "prices", cacheResolverFactory = CdiMain.SuffixResolver.class)
public class CdiShop implements Shop {
    @Inject
    private SessionFactory sessions;

    @Inject
    private TransactionSynchronizationRegistry transactions;

    @Override
    @CacheResult
    public Price price(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @CacheResult
    @ComputeOnce
    public Price priceOnce(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @Transactional
    @CacheResult
    public Price priceInTransaction(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @CacheResult(cacheName = "pages")
    public String page(int row) {
        return Execution.current().loadPage();
    }

    @Override
    @Transactional
    @CachePut
    public Price put(@CacheKey int row, @CacheValue Price value) {
        return Execution.current().write(value);
    }

    @Override
    @Transactional
    @CacheResult(skipGet = true)
    public Price putResult(int row) {
        return Execution.current().write();
    }

    @Override
    @CachePut
    public Price putDelegating(@CacheKey int row, @CacheValue Price value) {
        return Execution.current().shop().update(value);
    }

    @Override
    @Transactional
    @CacheRemove
    public Price evict(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheRemove(afterInvocation = false)
    public Price evictBefore(int row) {
        return Execution.current().write();
    }

    @Override
    @CacheRemove
    public Price evictDelegating(int row) {
        return Execution.current().shop().update(new Price());
    }

    @Override
    @Transactional
    @CacheRemoveAll
    public Price clear(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheRemoveAll(afterInvocation = false)
    public Price clearBefore(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheRemove(cacheName = "pages")
    public Price putWithPage(@CacheKey int row, Price value) {
        return Execution.current().shop().put(row, value);
    }

    @Override
    @Transactional
    @CacheRemove(cacheName = "pages")
    public Price evictWithPage(int row) {
        return Execution.current().shop().evict(row);
    }

    @Override
    @Transactional
    @CacheRemoveAll(cacheName = "pages")
    public Price clearWithPages(int row) {
        return Execution.current().shop().clear(row);
    }

    @Override
    @Transactional
    public Price update(Price value) {
        return Execution.current().write(value);
    }

    @Override
    @Transactional
    public void inTransaction(Runnable body) {
        body.run();
    }

    @Override
    public Price find(int row) {
        return transactions.getTransactionKey() == null
                ? sessions.fromSession(session -> session.find(Price.class, row))
                : entityManager().find(Price.class, row);
    }

    @Override
    public EntityManager entityManager() {
        return sessions.getCurrentSession();
    }

    @Override
    public void setRollbackOnly() {
        transactions.setRollbackOnly();
    }

    @Override
    public void afterCommit(Runnable callback) {
        transactions.registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {}

            @Override
            public void afterCompletion(int status) {
                if (status == Status.STATUS_COMMITTED) {
                    callback.run();
                }
            }
        });
    }
}
