package io.concordcache.faults.transactions;

import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The methods with Spring's annotations. */
@CacheConfig(cacheNames = "prices", cacheResolver = "suffixResolver")
class SpringShop implements Shop {
    @PersistenceContext
    private EntityManager entityManager;

    @Override
    @Cacheable
    public Price price(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @Cacheable(sync = true)
    public Price priceOnce(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @Transactional(readOnly = true)
    @Cacheable
    public Price priceInTransaction(int row) {
        return Execution.current().loadPrice();
    }

    @Override
    @Cacheable("pages")
    public String page(int row) {
        return Execution.current().loadPage();
    }

    @Override
    @Transactional
    @CachePut(key = "#p0")
    public Price put(int row, Price value) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CachePut(key = "#result.id")
    public Price putResult(int row) {
        return Execution.current().write();
    }

    @Override
    @CachePut(key = "#p0")
    public Price putDelegating(int row, Price value) {
        return Execution.current().shop().update(value);
    }

    @Override
    @Transactional
    @CacheEvict
    public Price evict(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheEvict(beforeInvocation = true)
    public Price evictBefore(int row) {
        return Execution.current().write();
    }

    @Override
    @CacheEvict
    public Price evictDelegating(int row) {
        return Execution.current().shop().update(new Price());
    }

    @Override
    @Transactional
    @CacheEvict(allEntries = true)
    public Price clear(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheEvict(allEntries = true, beforeInvocation = true)
    public Price clearBefore(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CachePut(key = "#p0")
    @CacheEvict(cacheNames = "pages", key = "#p0")
    public Price putWithPage(int row, Price value) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheEvict({"pages", "prices"})
    public Price evictWithPage(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    @CacheEvict(
            cacheNames = {"pages", "prices"},
            allEntries = true)
    public Price clearWithPages(int row) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    public Price update(Price value) {
        return Execution.current().write();
    }

    @Override
    @Transactional
    public void inTransaction(Runnable body) {
        body.run();
    }

    @Override
    public Price find(int row) {
        return entityManager.find(Price.class, row);
    }

    @Override
    public EntityManager entityManager() {
        return entityManager;
    }

    @Override
    public void setRollbackOnly() {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    @Override
    public void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }
}
